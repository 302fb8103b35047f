package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.orchestration.rebalance.Rebalancer;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.RebalanceRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates a node that returns after a failure, and a rebalance during which the leader keeps
 * changing. Exactly the planned moves must happen, within the update policy.
 */
@ExtendWith(QuietLog.class)
class RebalanceSimulationTest {
  private static final int PER_NODE = 3;
  private static final Duration STEP = Duration.ofMillis(50);

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Integer.getInteger("sim.seeds", 12));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void rebalanceMakesExactlyThePlannedMovesDespiteLeaderChanges(long seed) {
    Simulation simulation =
        new Simulation(
                new Setup(
                    ScriptLine.of(
                        "cluster --managers=3 --seed=%d --workers=%d"
                            .formatted(seed, 2 + seed / 3 % 4))))
            .judgedBy(Set.of());
    simulation.simulate(new Scenario(simulation, seed)::run);
  }

  private static final class Scenario {
    private final Simulation simulation;
    private final SimRandom dice;
    private final boolean automatic;
    private final boolean startFirst;
    private final int parallelism;
    private final int replicas;
    private final Set<TaskId> seen = new HashSet<>();

    Scenario(Simulation simulation, long seed) {
      this.simulation = simulation;
      dice = SimRandom.of(seed);
      automatic = seed % 2 == 0;
      startFirst = seed / 2 % 2 == 0;
      parallelism = 1 + dice.below(2);
      replicas = PER_NODE * simulation.hosts().size();
    }

    void run() {
      SimWorkerHost host = dice.of(simulation.hosts());
      simulation.start("fault power-off --for=60s " + host);
      await("the node is Down", () -> state().down().contains(host.nodeId()));
      simulation.submit(ServiceControl.create(service()));
      await("all replicas run", () -> running(state()).size() == replicas);
      host.start();
      await(
          "the node is Ready",
          () ->
              state().nodes().stream()
                  .anyMatch(node -> node.id().equals(host.nodeId()) && node.isReady()));

      simulation.invariants().whileChecking((_, after) -> check(after), this::rebalance);

      for (SimWorkerHost each : simulation.hosts()) {
        assertEquals(PER_NODE, runningOn(each.nodeId()), "replicas on " + each.nodeId());
      }
      assertEquals(replicas + PER_NODE, seen.size(), "tasks ever created");
    }

    private void rebalance() {
      if (!automatic) {
        simulation.submit(
            Rebalancer.plan(state(), RebalanceRequest.getDefaultInstance(), state().at()));
      }
      await("the moves begin", this::isMoving);
      long term = simulation.raft().term();
      for (int changes = 0; changes < 4 && isMoving(); changes++) {
        simulation.raft().depose();
        simulation.runFor(dice.millis(200, 4000));
      }
      await("the moves end", () -> !isMoving());
      assertTrue(simulation.raft().term() > term, "the leader has not changed");
    }

    private void check(Snapshot state) {
      seen.addAll(state.tasks().keys());
      long serving = running(state).stream().map(Task::slot).distinct().count();
      if (serving < replicas - (startFirst ? 0 : parallelism)) {
        simulation.reportViolation("only %d of %d replicas run".formatted(serving, replicas));
      }
    }

    private CreateServiceRequest service() {
      CreateServiceRequest.Builder request = CreateServiceRequest.newBuilder();
      var spec = request.getSpecBuilder();
      spec.getAnnotationsBuilder()
          .setName("web")
          .putLabels(AutoRebalance.LABEL, automatic ? "10s" : "never");
      spec.getReplicatedBuilder().setReplicas(replicas);
      spec.getTaskBuilder().getContainerBuilder().setImage("image:1").addArgs("serve");
      spec.getUpdateBuilder()
          .setParallelism(parallelism)
          .setOrder(startFirst ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST);
      return request.build();
    }

    private Snapshot state() {
      return simulation.invariants().newest();
    }

    private boolean isMoving() {
      return state().tasksOf().stream().anyMatch(tasks -> !tasks.moves().isEmpty());
    }

    private static List<Task> running(Snapshot state) {
      return state.tasks().stream()
          .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
          .toList();
    }

    private long runningOn(NodeId node) {
      return running(state()).stream().filter(task -> task.node().equals(node)).count();
    }

    private void await(String goal, BooleanSupplier reached) {
      for (int steps = 0; !reached.getAsBoolean(); steps++) {
        assertTrue(steps < Simulation.SETTLE_WITHIN.dividedBy(STEP), "timed out until " + goal);
        simulation.runFor(STEP);
      }
    }
  }
}
