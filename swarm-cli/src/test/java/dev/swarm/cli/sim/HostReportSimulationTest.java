package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.ProblemKind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks that what an agent measures on its host begins and ends a health problem. */
@ExtendWith(QuietLog.class)
class HostReportSimulationTest {
  private final Simulation simulation =
      new Simulation(Script.of("cluster --seed=1 --managers=3 --workers=3").setup());

  private List<String> problemsAfter(int seconds) {
    simulation.runFor(Duration.ofSeconds(seconds));
    SimManager.Process leader = simulation.leader().orElseThrow();
    HealthFacts facts = leader.api().health(_ -> true);
    return SimHostReports.diagnose(facts, leader).problems().stream()
        .map(ProblemKind::key)
        .toList();
  }

  private SimWorkerHost host(int index) {
    return simulation.hosts().get(index);
  }

  @Test
  void lowMemoryIsAProblemAfterAMinuteAndSurvivesAnElection() {
    simulation.simulate(() -> {
      List<String> low = List.of("HostMemoryLow node/host-0");
      host(0).setAvailableMemory(5);
      assertEquals(List.of(), problemsAfter(50));
      assertEquals(low, problemsAfter(30));
      simulation.start("fault election managers");
      assertEquals(low, problemsAfter(20));
      host(0).setAvailableMemory(50);
      assertEquals(low, problemsAfter(50));
      assertEquals(List.of(), problemsAfter(30));
    });
  }

  @Test
  void blockedPathIsAProblemUntilItWorksAgain() {
    simulation.simulate(() -> {
      host(0).blockOverlayPath(host(1));
      assertEquals(List.of(), problemsAfter(25));
      assertEquals(List.of("OverlayPathFailed path/blocked"), problemsAfter(20));
      host(0).unblockOverlayPath();
      assertEquals(List.of(), problemsAfter(10));
    });
  }

  @Test
  void probesThatADeadNodeLostAreNoProblemWhenItReturns() {
    simulation.simulate(() -> {
      simulation.start("fault power-off --for=100s host-1");
      host(0).blockOverlayPath(host(1));
      assertEquals(List.of("NodeDown node/host-1"), problemsAfter(90));
      assertEquals(List.of(), problemsAfter(25));
    });
  }
}
