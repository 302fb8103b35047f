package dev.swarm.core.loop.whatif;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.port;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.PendingTask;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.TaskChange;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.statistics.Statistics;

/**
 * Compares predictions with a cluster in which the event happens and time passes in small steps.
 */
class WhatIfProperties {
  @Property(tries = 200)
  void predictionNamesThePendingAndStoppedTasksOfTheRealOutcome(@ForAll int seed)
      throws RejectedException {
    Random random = new Random(seed);
    ClusterFixture cluster = randomCluster(random);
    Backlog before = cluster.backlog();
    var now = cluster.now();

    WhatIfRequest request = causeRandomEvent(cluster, random);
    Prediction prediction = WhatIf.predict(before, request, Map.of(), now, () -> false);
    for (int step = 0; step < 40; step++) {
      runAgents(cluster);
      cluster.advanceTime(Duration.ofSeconds(step < 20 ? 30 : 300));
    }

    assertFalse(prediction.getIncomplete(), prediction.getIncompleteReason());
    assertEquals(
        notRunning(cluster),
        prediction.getPendingList().stream()
            .map(PendingTask::getTask)
            .collect(Collectors.toCollection(TreeSet::new)),
        request::toString);
    assertEquals(
        stopped(before.snapshot(), cluster),
        prediction.getChangesList().stream()
            .map(TaskChange::getTaskId)
            .filter(id -> !id.isEmpty())
            .collect(Collectors.toCollection(TreeSet::new)),
        request::toString);
    Statistics.collect(prediction.getFits());
    Statistics.coverage(coverage -> {
      coverage.check(true).percentage(share -> share > 15);
      coverage.check(false).percentage(share -> share > 15);
    });
  }

  @Property(tries = 200)
  void backlogOmitsOnlyWorkThatRefreshesErrors(@ForAll int seed) {
    Random random = new Random(seed);
    ClusterFixture cluster = randomCluster(random);
    var _ = causeRandomEvent(cluster, random);
    switch (random.nextInt(3)) {
      case 0 -> cluster.settle();
      case 1 -> runAgents(cluster);
      default -> {} // the leader has not reacted yet
    }

    Set<Key> backlog = cluster.backlog().stream().collect(Collectors.toSet());
    for (Key key : Backlog.unknown(cluster.snapshot()).stream().toList()) {
      if (!backlog.contains(key)) {
        Plan plan = cluster.reconcileKey(key);
        assertEquals(Instant.MAX, plan.deadline(), key::toString);
        assertTrue(plan.commands().stream().allMatch(cluster::isExplanation), plan::toString);
      }
    }
  }

  private static ClusterFixture randomCluster(Random random) {
    ClusterFixture cluster = new ClusterFixture();
    cluster.cluster(FeatureLevel.known(), 5);
    for (int i = 2 + random.nextInt(4); i > 0; i--) {
      NodeId node = cluster.node("n" + i, 2 + random.nextInt(5), UnaryOperator.identity());
      cluster.label(node, "zone", "z" + random.nextInt(2));
    }
    for (int i = 1 + random.nextInt(4); i > 0; i--) {
      cluster.running(randomSpec(random, i));
    }
    cluster.advanceTime(Duration.ofMinutes(1));
    return cluster;
  }

  private static ServiceSpec randomSpec(Random random, int number) {
    String name = "s" + number;
    ServiceSpec plain =
        cpus(
            random.nextInt(5) == 0 ? global(name) : replicated(name, 1 + random.nextInt(4)),
            random.nextInt(3));
    UpdateOrder order = random.nextBoolean() ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST;
    ServiceSpec spec = update(plain, policy -> policy.setOrder(order).setParallelism(1));
    return switch (random.nextInt(8)) {
      case 0 -> constraint(spec, "node.labels.zone==z0");
      case 1 -> port(spec, 8000 + number);
      case 2, 3 -> label(volume(spec, "data"), MultipleWriters.LABEL, "true");
      case 4 -> label(spec, RescheduleDelay.LABEL, random.nextBoolean() ? "never" : "2m");
      case 5 ->
          spec.hasGlobal()
              ? spec
              : with(spec, all -> all.getTaskBuilder().getPlacementBuilder().setMaxReplicas(1));
      default -> spec;
    };
  }

  /** Makes an event happen in the cluster, and returns the request that describes it. */
  private static WhatIfRequest causeRandomEvent(ClusterFixture cluster, Random random) {
    Snapshot state = cluster.snapshot();
    Node node = cluster.node(new NodeId("n" + (1 + random.nextInt(state.nodes().size()))));
    Service service =
        state.serviceNamed("s" + (1 + random.nextInt(state.services().size()))).orElseThrow();
    WhatIfRequest.Builder request = WhatIfRequest.newBuilder();
    int kind = random.nextInt(4);
    if (kind == 0) {
      cluster.state(node.id(), Node.State.DOWN);
      request.addLose(node.name());
    } else if (kind == 1) {
      cluster.accept(
          NodeControl.update(
              UpdateNodeRequest.newBuilder()
                  .setNodeId(node.id().value())
                  .setNodeVersion(Version.newBuilder().setIndex(node.meta().version()))
                  .setSpec(node.spec().toBuilder().setAvailability(Availability.DRAIN))
                  .build(),
              Voters.ALONE));
      request.addDrain(node.name());
    } else if (kind == 2 && !service.mode().isGlobal()) {
      int replicas = random.nextInt(9);
      submit(cluster, service, replicas(service.spec(), replicas));
      request.putScale(service.name(), replicas);
    } else {
      ServiceSpec spec = cpus(image(service.spec(), "two"), random.nextInt(3));
      submit(cluster, service, spec);
      request.addServices(spec);
    }
    return request.build();
  }

  private static void submit(ClusterFixture cluster, Service service, ServiceSpec spec) {
    cluster.accept(
        ServiceControl.update(
            UpdateServiceRequest.newBuilder()
                .setServiceId(service.id().value())
                .setServiceVersion(Version.newBuilder().setIndex(service.meta().version()))
                .setSpec(spec)
                .build()));
  }

  /** Reports task states until nothing changes. Agents on Down nodes report nothing. */
  private static void runAgents(ClusterFixture cluster) {
    for (long index = -1; index != cluster.snapshot().index(); ) {
      index = cluster.snapshot().index();
      cluster.settle();
      for (Task task : cluster.tasks()) {
        TaskState goal = task.isRunnable() ? task.desired() : TaskState.SHUTDOWN;
        if (task.occupiesNode() && !isOnDownNode(cluster, task) && task.state().isBefore(goal)) {
          cluster.report(task.id(), goal);
        }
      }
    }
  }

  private static boolean isOnDownNode(ClusterFixture cluster, Task task) {
    return cluster.snapshot().down().contains(task.node());
  }

  private static boolean isGlobalOnDownNode(ClusterFixture cluster, Task task) {
    return task.slot() instanceof Slot.OnNode && isOnDownNode(cluster, task);
  }

  private static Set<String> notRunning(ClusterFixture cluster) {
    return cluster.tasks().stream()
        .filter(task -> task.isRunnable() && !isGlobalOnDownNode(cluster, task))
        .filter(task -> task.state() != TaskState.RUNNING || isOnDownNode(cluster, task))
        .map(task -> task.template().service().getName() + "." + task.slot())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<String> stopped(Snapshot before, ClusterFixture cluster) {
    List<String> remaining =
        cluster.tasks().stream()
            .filter(task -> task.isRunnable() && !isGlobalOnDownNode(cluster, task))
            .map(task -> task.id().value())
            .toList();
    return before.tasks().stream()
        .filter(Task::isRunnable)
        .map(task -> task.id().value())
        .filter(id -> !remaining.contains(id))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
