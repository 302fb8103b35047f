package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testing.TestSuite;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures in simulated time when a workload's tasks stop and start. Each of three hosts runs one
 * task, and {@link AtMostOneTaskInvariant} checks every start.
 */
@ExtendWith(QuietLog.class)
class WorkloadFailoverSimulationTest {
  private static final int SEEDS = Integer.getInteger("sim.seeds", TestSuite.FULL ? 20 : 3);
  private static final Duration STEP = Duration.ofMillis(10);

  @SuppressWarnings("NullAway.Init") // each run of a scenario sets it
  private Simulation simulation;

  @ParameterizedTest
  @CsvSource({
    "12, fault crash --for=60s host-0, 12000",
    "12, fault pause --for=60s host-0, 12000",
    "12, fault partition --for=60s host-0, 12000",
    "12, fault crash --for=60s host-0 LEADER, 12000",
    "12, fault pause --for=60s host-0 LEADER, 12000",
    "12, fault partition --for=60s host-0 LEADER, 12000",
    "12, fault pause --for=9s host-0, 12000",
    "12, fault crash --for=1s host-0, 2000",
    "12, fault shut-down --for=60s host-0, 1500",
    "7, fault crash --for=60s host-0, 7000",
    "40, fault crash --for=60s host-0, 40000"
  })
  void taskIsReplacedInTime(int failover, String fault, long gapMillis) {
    forEachSeed(
        "",
        failover,
        () -> {
          Duration gap = gapAfter(fault);
          assertTrue(gap.toMillis() <= gapMillis, "the gap is " + gap);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "crash, 0",
    "crash, 1000",
    "crash, 2500",
    "power-off, 0",
    "power-off, 1000",
    "power-off, 2500"
  })
  void leadersLossAndAPauseOfThreeSecondsStopNoTask(String loss, long pauseAfterMillis) {
    forEachSeed(
        "",
        12,
        () -> {
          List<Task> before = running();
          inject("fault " + loss + " --for=60s LEADER");
          simulation.runFor(Duration.ofMillis(pauseAfterMillis));
          inject("fault pause --for=3s host-1");
          simulation.runFor(Duration.ofSeconds(30));
          assertEquals(before, running());
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 40})
  void newModeWaitsForTheTasksOfTheFormerService(int failover) {
    forEachSeed(
        "",
        failover,
        () -> {
          String declare = "client declare --detach --changes --failover=" + failover + "s";
          simulation.runFor(Duration.ofSeconds(58).minus(simulation.elapsed())); // a run is near
          inject("fault partition --for=90s host-0");
          simulation.start(declare + " --scheduled app 1 1 1");
          simulation.runFor(Duration.ofSeconds(failover + 6));
          assertTrue(runningOn(1).stream().allMatch(Task::hasJobIteration));
          assertTrue(completedRuns() > 0, "the new service has started");

          simulation.start(declare + " app 1 1 2");
          simulation.runFor(Duration.ofSeconds(5));
          assertEquals(2, runningOn(1).size() + runningOn(2).size());
        });
  }

  private long completedRuns() {
    return simulation.hosts().stream()
        .flatMap(host -> host.application().stream())
        .mapToLong(copy -> copy.completed().size())
        .sum();
  }

  @Test
  void longerFailoverToleratesALongerPause() {
    forEachSeed(
        "",
        40,
        () -> {
          List<Task> before = running();
          inject("fault pause --for=30s host-0");
          simulation.runFor(Duration.ofSeconds(60));
          assertEquals(before, running());
        });
  }

  @Test
  void leasesShortenTheGapOnlyAfterTheFeatureLevelHasRisen() {
    forEachSeed(
        "--feature-level=11",
        12,
        () -> {
          List<Task> before = running();
          inject("fault crash --for=25s host-0");
          simulation.runFor(Duration.ofSeconds(20));
          assertEquals(before.subList(1, 3), running());

          simulation.start("upgrade");
          simulation.runFor(Duration.ofSeconds(20));
          assertTrue(gapAfter("fault crash --for=60s host-1").toMillis() <= 12_000);
        });
  }

  @Test
  void jumpOfTheLeadersClockDoesNotShortenTheLease() {
    forEachSeed(
        "",
        12,
        () -> {
          inject("fault partition --for=60s host-0");
          simulation.runFor(Duration.ofSeconds(4));
          inject("fault set-clock --ahead=10s LEADER");
          simulation.runFor(Duration.ofSeconds(10));
          assertEquals(3, running().size());
          assertEquals(List.of(), runningOn(0));
        });
  }

  @Test
  void deposedLeaderRenewsNoLease() {
    forEachSeed("", 7, this::isolateHostsWithTheLeader);

    SimulationFailure failure =
        assertThrows(
            SimulationFailure.class,
            () -> {
              for (int seed = 1; seed <= 50; seed++) {
                simulate(
                    "--seed=" + seed,
                    7,
                    this::isolateHostsWithTheLeader,
                    InjectedBug.UNCONFIRMED_LEASE);
              }
            });
    assertTrue(
        failure.violation().contains(InjectedBug.UNCONFIRMED_LEASE.violation()),
        failure::getMessage);
  }

  /** The first host reaches only the leader, which has lost the other managers. */
  private void isolateHostsWithTheLeader() {
    String leader = simulation.raft().leaderId();
    inject("fault raft-partition --for=30s LEADER");
    inject("fault partition --for=30s --from=LEADER host-2");
    simulation.managers().stream()
        .filter(manager -> !manager.name().equals(leader))
        .forEach(other -> inject("fault partition --for=30s --from=" + other.name() + " host-0"));
    simulation.runFor(Duration.ofMillis(4500));
    // Once it has stepped down, a simulated manager forwards calls even across a partition.
    inject("fault partition --for=30s host-0");
    simulation.runFor(Duration.ofSeconds(20));
    assertEquals(List.of(), runningOn(0));
  }

  private void forEachSeed(String flags, int failover, Runnable scenario) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      simulate(flags + " --seed=" + seed, failover, scenario);
    }
  }

  private void simulate(String flags, int failover, Runnable scenario, InjectedBug... bugs) {
    String cluster = "cluster --applications --managers=3 --workers=3 " + flags.strip();
    simulation = new Simulation(Script.of(cluster).setup(), bugs);
    simulation.simulate(() -> {
      simulation.start("client declare --failover=" + failover + "s app 1 1 3");
      simulation.runFor(Duration.ofSeconds(15));
      assertEquals(3, running().size());
      scenario.run();
    });
  }

  private void inject(String fault) {
    simulation.start(fault.replace("LEADER", simulation.raft().leaderId()));
  }

  /** Returns the time until a task of the fault's host has a running replacement. */
  private Duration gapAfter(String fault) {
    Task lost = runningOn(fault.contains("host-0") ? 0 : 1).getFirst();
    Duration start = simulation.elapsed();
    inject(fault);
    while (running().stream().noneMatch(task -> replaces(task, lost))
        && simulation.elapsed().minus(start).toSeconds() < 60) {
      simulation.runFor(STEP);
    }
    return simulation.elapsed().minus(start);
  }

  private static boolean replaces(Task task, Task lost) {
    return task.getSlot() == lost.getSlot() && !task.getId().equals(lost.getId());
  }

  private List<Task> running() {
    return IntStream.range(0, 3).mapToObj(this::runningOn).flatMap(List::stream).toList();
  }

  private List<Task> runningOn(int host) {
    return simulation
        .hosts()
        .get(host)
        .application()
        .map(SimApplicationEngine::running)
        .orElse(List.of());
  }
}
