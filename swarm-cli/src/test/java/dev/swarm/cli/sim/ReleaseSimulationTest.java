package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkStates;
import dev.swarm.core.store.Snapshot;
import dev.swarm.testing.TestSuite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Deploys good, slow and crashing releases of a project without settings, while leaders change and
 * daemons restart. Every endpoint that can get a request must listen, and one must exist.
 */
@ExtendWith(QuietLog.class)
class ReleaseSimulationTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, Integer.getInteger("sim.seeds", TestSuite.FULL ? 12 : 5));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyRequestReachesAWorkingRelease(long seed) {
    Simulation simulation =
        new Simulation(
            Script.of(
                    "cluster --seed=%d --managers=3 --workers=%d --networks%s"
                        .formatted(seed, 1 + seed % 3, seed % 4 == 0 ? " --engine-nodes" : ""))
                .setup());
    simulation.simulate(new Scenario(simulation, seed)::run);
  }

  private static final class Scenario {
    private static final int RELEASES = 6;
    private static final Duration STEP = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Simulation simulation;
    private final SimRandom dice;
    private final String replicas;

    Scenario(Simulation simulation, long seed) {
      this.simulation = simulation;
      dice = SimRandom.of(seed);
      replicas = seed % 5 == 0 ? " REPLICAS=3" : "";
    }

    void run() {
      assertEquals(Operation.Result.SUCCEEDED, finish(start(0, "serve")).result());
      simulation.invariants().whileChecking((_, after) -> request(after), this::release);
    }

    private void release() {
      List<String> programs = new ArrayList<>(List.of("serve", "crash"));
      // On a Docker Engine node, only the monitor period decides.
      if (simulation.hosts().stream().allMatch(host -> host.engine().isNative())) {
        programs.addAll(List.of("listen-slowly", "start-slowly"));
      }
      for (int tag = 1; tag <= RELEASES; tag++) {
        String program = dice.of(programs);
        Operation up = start(tag, program);
        simulation.runFor(dice.millis(500, 6000));
        disturb();
        finish(up);
        if (up.result() != Operation.Result.UNKNOWN) {
          assertEquals(
              program.equals("crash") ? Operation.Result.FAILED : Operation.Result.SUCCEEDED,
              up.result(),
              up::toString);
        }
      }
    }

    private void disturb() {
      switch (dice.below(3)) {
        case 0 -> simulation.raft().depose();
        case 1 -> {
          SimWorkerHost host = dice.of(simulation.hosts());
          host.killAgent();
          host.start();
        }
        default -> {}
      }
    }

    private Operation start(int tag, String program) {
      return simulation.start(ScriptLine.of(ReleaseGenerator.deploy(tag, program, replicas)));
    }

    private Operation finish(Operation up) {
      Duration deadline = simulation.elapsed().plus(PATIENCE);
      while (!up.hasEnded() || service(simulation.invariants().newest()).isUpdating()) {
        assertTrue(simulation.elapsed().compareTo(deadline) < 0, up + " does not end");
        simulation.runFor(STEP);
      }
      return up;
    }

    private static Service service(Snapshot state) {
      return state.serviceNamed(ReleaseGenerator.SERVICE).orElseThrow();
    }

    /** The ingress network carries the published port, and the other the proxy's requests. */
    private void request(Snapshot state) {
      for (NetworkState network : NetworkStates.of(state).networks().values()) {
        if (!network.services().contains(service(state).id())) {
          continue;
        }
        List<NetworkEndpoint> backends =
            network.endpoints().values().stream()
                .filter(endpoint -> endpoint.healthy() && !endpoint.draining())
                .toList();
        assertFalse(backends.isEmpty(), "no task serves on " + network.shape().name());
        for (NetworkEndpoint backend : backends) {
          Task task = state.tasks().find(backend.task()).orElseThrow();
          assertFalse(task.template().spec().getContainer().getArgsList().contains("crash"));
          assertTrue(
              simulation.host(task.node()).orElseThrow().engine().listensOn(backend.address()),
              "task " + task.id() + " gets requests, but does not listen");
        }
      }
    }
  }
}
