package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.sim.outcome.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks exactly which alerts a receiver with the usual delays gets. */
@ExtendWith(QuietLog.class)
class AlertSimulationTest {
  private static final String SWARM =
      """
      cluster --seed=1 --managers=3 --workers=3
      swarm alert add ops http://receiver/flaky
      swarm service create --name=web --replicas=3 web:0 serve
      swarm service create --name=pinned --constraint=node.hostname==host-0 pinned:0 serve
      """;

  private static List<String> alerts(String steps) {
    Script script = Script.of(SWARM + steps + "sleep 100s");
    Simulation simulation = new Simulation(script.setup());
    simulation.simulate(script);
    assertEquals(
        List.of(),
        simulation
            .history()
            .operations()
            .filter(one -> one.result() == Operation.Result.REFUSED)
            .toList());
    return simulation
        .history()
        .notifications()
        .map(one -> (one.resolved() ? "end of " : "") + one.kind() + " " + one.object())
        .toList();
  }

  @Test
  void deadNodeIsOneAlertDespiteItsEffectsAndRepeatedElections() {
    assertEquals(
        List.of("NodeDown node/host-0", "end of NodeDown node/host-0"),
        alerts(
            "fault power-off --for=500s host-0\n"
                + "sleep 100s\nfault election managers\n".repeat(5)));
  }

  @Test
  void replicaThatADrainLeavesWithoutANodeIsAnAlert() {
    assertEquals(
        List.of("TasksPending service/pinned"),
        alerts(
            "fault power-off --for=60s host-0\n"
                + "sleep 30s\n"
                + "swarm node update --availability=drain host-0\n"
                + "sleep 300s\n"));
  }

  @Test
  void managerReportsTheEndOfALostQuorumAfterItsOwnRestart() {
    assertEquals(
        List.of("NoQuorum swarm", "end of NoQuorum swarm"),
        alerts(
            "fault crash --for=120s manager-0 manager-1\n"
                + "sleep 110s\n"
                + "fault restart --for=20s manager-2\n"
                + "sleep 20s\n"));
  }

  @Test
  void deployDrainMaintenanceAndBriefOutagesSendNothing() {
    assertEquals(
        List.of(),
        alerts(
            """
            swarm service update --image=web:1 web
            swarm node maintain host-2
            idle
            swarm node drain host-1
            fault power-off --for=400s host-1
            fault power-off --for=120s host-0 manager-0
            sleep 10s
            fault crash --for=15s manager-1
            sleep 300s
            """));
  }

  @Test
  void silenceHoldsBackOnlyTheProblemsThatEndWithinIt() {
    assertEquals(
        List.of("ServiceCrashLooping service/late"),
        alerts(
                """
                swarm alert silence --for=300s ops
                swarm service create --name=early early:0 crash &
                swarm service create --name=late late:0 crash &
                sleep 250s
                swarm service rm early
                sleep 20s
                """)
            .stream()
            .filter(text -> !text.startsWith("end"))
            .toList());
  }

  @Test
  void managerHasAnAlertTimerOnlyWhileItHasAReceiver() {
    String add = "swarm alert add ops http://receiver/ok\n";
    int idle = timersAfter("");
    assertEquals(idle + 1, timersAfter(add));
    assertEquals(idle, timersAfter(add + "swarm alert rm ops"));
  }

  private static int timersAfter(String steps) {
    Script script = Script.of("cluster --seed=1\n" + steps);
    Simulation simulation = new Simulation(script.setup());
    simulation.simulate(script);
    return simulation.leader().orElseThrow().timers();
  }
}
