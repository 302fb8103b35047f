package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testing.TestSuite;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Restarts managers while tasks with fencing tokens fail and are replaced. */
@ExtendWith(QuietLog.class)
class ColdStartSimulationTest {
  static IntStream seeds() {
    return IntStream.rangeClosed(1, TestSuite.FULL ? 10 : 2);
  }

  private static long tokenOffsetAfter(int seed, String flags, String faults) {
    Script script =
        Script.of(
            """
            cluster --seed=%d --managers=3 --applications --cold-starts %s
            client declare app 1 1.0 3
            fault fail-tasks --for=20s app
            sleep 3s
            %s
            """
                .formatted(seed, flags, faults.strip()));
    Simulation simulation = new Simulation(script.setup());
    simulation.simulate(script);
    return simulation.invariants().newest().cluster().orElseThrow().object().getTokenOffset();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void restartOfAllManagersRaisesTheTokens(int seed) {
    String faults =
        """
        fault power-off --for=5s manager-0 manager-1 manager-2
        sleep 7s
        fault election managers
        sleep 15s
        fault set-clock --ahead=-600s manager-0 manager-1
        fault crash --for=2s manager-0 manager-1 manager-2
        """;

    assertTrue(tokenOffsetAfter(seed, "--unknown-outcomes --slow-disks", faults) > 0);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void electionsAndRestartsOfSomeManagersRaiseNothing(int seed) {
    String faults =
        """
        fault election managers
        sleep 10s
        fault restart --for=2s manager-0
        sleep 10s
        fault restart --for=2s manager-1
        sleep 10s
        fault restart --for=2s manager-2
        sleep 10s
        fault crash --for=8s manager-0 manager-1
        """;

    assertEquals(0, tokenOffsetAfter(seed, "", faults));
  }
}
