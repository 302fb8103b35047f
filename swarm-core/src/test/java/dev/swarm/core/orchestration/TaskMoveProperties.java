package dev.swarm.core.orchestration;

import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.port;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.v1.DrainNodeRequest;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Mixes drains, restarts and rebalances with failures, updates, scaling and leader changes. */
class TaskMoveProperties {
  private static final int STEPS = 60;

  /** The fixture also checks at each step that no controller missed a change. */
  @Property(tries = 80)
  void movesEndWithOneTaskPerReplicaAndNoneOnDrainedNodes(@ForAll long seed) {
    Run run = new Run(new Random(seed));
    for (int i = 0; i < STEPS; i++) {
      run.step();
      run.cluster.settle();
    }
    run.heal();
    run.services.forEach(run::assertConverged);
  }

  @Example
  void aScaleDownReleasesAPinnedTaskThatWaitedForIt() {
    movesEndWithOneTaskPerReplicaAndNoneOnDrainedNodes(-1345858);
  }

  @Example
  void aDrainingNodesReturnRenewsTheErrorOfAReplacement() {
    movesEndWithOneTaskPerReplicaAndNoneOnDrainedNodes(5113);
  }

  private static final class Run {
    private final Random random;
    private final ClusterFixture cluster = new ClusterFixture();
    private final List<NodeId> nodes =
        List.of(cluster.node("a"), cluster.node("b"), cluster.node("c"));
    private final List<ServiceId> services;

    Run(Random random) {
      this.random = random;
      cluster.historyLimit(random.nextInt(4));
      services =
          Stream.of(
                  replicated("web", 4),
                  volume(replicated("db", 2), "data"),
                  port(replicated("edge", 2), 80),
                  global("agent"))
              .map(spec -> cluster.running(withPolicy(spec)))
              .toList();
    }

    private ServiceSpec withPolicy(ServiceSpec spec) {
      return update(
          spec,
          config ->
              config
                  .setOrder(random.nextBoolean() ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST)
                  .setParallelism(random.nextInt(3))
                  .setDelay(Durations.toWire(Duration.ofSeconds(random.nextInt(3))))
                  .setFailureAction(FailureAction.CONTINUE));
    }

    private <T> T any(List<T> all) {
      return all.get(random.nextInt(all.size()));
    }

    void step() {
      NodeId node = any(nodes);
      ServiceId service = any(services);
      ServiceSpec spec = cluster.service(service).spec();
      switch (random.nextInt(14)) {
        case 0, 1 -> drain(node);
        case 2 -> cluster.availability(node, any(List.of(Availability.ACTIVE, Availability.PAUSE)));
        case 3 ->
            cluster.state(
                nodes.getFirst(),
                any(
                    List.of(
                        Node.State.DOWN, Node.State.UNKNOWN, Node.State.READY, Node.State.READY)));
        case 4, 5 -> move(service, node);
        case 6 ->
            cluster.update(
                service,
                withPolicy(random.nextBoolean() ? spec : image(spec, "v" + random.nextInt(2))));
        case 7 ->
            cluster.update(service, spec.hasGlobal() ? spec : replicas(spec, random.nextInt(4)));
        case 8 -> cluster.failOver();
        case 9 -> cluster.advanceTime(Duration.ofSeconds(random.nextInt(40)));
        case 10 ->
            cluster.liveTasks(service).stream()
                .filter(task -> task.occupiesNode() && random.nextInt(3) == 0)
                .forEach(task -> cluster.report(task.id(), TaskState.FAILED));
        default -> cluster.simulateAgents();
      }
    }

    private void drain(NodeId node) {
      cluster.accept(
          DrainControl.start(
              DrainNodeRequest.newBuilder()
                  .setNodeId(node.value())
                  .setDeadline(Durations.toWire(Duration.ofSeconds(random.nextInt(120))))
                  .setAllowPending(random.nextBoolean())
                  .setStopPinned(random.nextBoolean())
                  .build()));
    }

    private void move(ServiceId service, NodeId target) {
      for (Task task : cluster.liveTasks(service)) {
        if (TaskMoves.canMove(cluster.snapshot(), task)) {
          boolean rebalance = task.slot() instanceof Slot.Replica && random.nextBoolean();
          cluster.apply(rebalance ? TaskMoves.rebalance(task, target) : TaskMoves.restart(task));
        }
      }
    }

    /** Adds room for every replica, and waits out all deadlines and backoffs. */
    void heal() {
      nodes.forEach(node -> cluster.state(node, Node.State.READY));
      nodes.stream()
          .filter(node -> !cluster.node(node).isDrained())
          .forEach(node -> cluster.availability(node, Availability.ACTIVE));
      List.of("d", "e", "f", "g", "h", "i").forEach(cluster::node);
      for (int i = 0; i < 20; i++) {
        cluster.run();
        cluster.advanceTime(Duration.ofMinutes(1));
      }
    }

    void assertConverged(ServiceId service) {
      List<Task> live = cluster.liveTasks(service);
      assertEquals(
          List.of(),
          TaskMoves.of(cluster.snapshot(), service, cluster.now()).stream()
              .filter(progress -> !waitsForVolume(live))
              .toList());
      assertTrue(
          live.stream()
              .noneMatch(task -> task.occupiesNode() && cluster.node(task.node()).isDrained()),
          live::toString);
      if (cluster.service(service).mode() instanceof ServiceMode.Replicated(int count)
          && !waitsForVolume(live)) {
        assertEquals(count, live.size(), live::toString);
        assertEquals(count, cluster.snapshot().tasksOf(service).running(), live::toString);
      }
    }

    /** A replica that waits for its drained node keeps the update parallelism in use. */
    private static boolean waitsForVolume(List<Task> tasks) {
      return tasks.stream().anyMatch(task -> task.status().err().contains("which has volume"));
    }
  }
}
