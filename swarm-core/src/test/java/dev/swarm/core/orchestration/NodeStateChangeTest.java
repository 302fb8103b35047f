package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.UpdateRules;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeStateChangeTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  private ServiceId running(ServiceSpec spec) {
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    return id;
  }

  private Set<NodeId> nodesOf(ServiceId id) {
    clusterFixture.runStandIns();
    return clusterFixture.liveTasks(id).stream().map(Task::node).collect(Collectors.toSet());
  }

  @Test
  void drainMovesAllTasksToOtherNodes() {
    NodeId a = clusterFixture.node("a");
    NodeId b = clusterFixture.node("b");
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 4));
    clusterFixture.availability(a, Availability.DRAIN);
    clusterFixture.settle();
    assertEquals(Set.of(b), nodesOf(id));
    assertEquals(4, clusterFixture.liveTasks(id).size());
    clusterFixture.run();
    assertEquals(0, clusterFixture.snapshot().tasksOn(a).load().active());
  }

  @Test
  void pausedNodeKeepsItsTasksAndGetsNoNewOnes() {
    NodeId a = clusterFixture.node("a");
    NodeId b = clusterFixture.node("b");
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 2);
    ServiceId id = running(spec);
    clusterFixture.availability(a, Availability.PAUSE);
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 6));
    clusterFixture.run();
    assertEquals(1, clusterFixture.liveTasks(id).stream().filter(t -> t.node().equals(a)).count());
    assertEquals(5, clusterFixture.liveTasks(id).stream().filter(t -> t.node().equals(b)).count());
  }

  @Test
  void tasksOfANodeThatIsDownAreReplacedElsewhere() {
    NodeId a = clusterFixture.node("a");
    NodeId b = clusterFixture.node("b");
    NodeId c = clusterFixture.node("c");
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 3));
    clusterFixture.state(a, Node.State.DOWN);
    clusterFixture.runStandIns();
    assertEquals(3, clusterFixture.liveTasks(id).size());
    assertEquals(Set.of(b, c), nodesOf(id));
    Task lost =
        clusterFixture.tasks(id).stream().filter(t -> t.node().equals(a)).findFirst().orElseThrow();
    assertEquals(TaskState.SHUTDOWN, lost.desired());
    assertEquals(TaskState.RUNNING, lost.state(), "nobody said otherwise");
    clusterFixture.advanceTime(NodeReconciler.ORPHANED_AFTER);
    assertEquals(TaskState.ORPHANED, clusterFixture.task(lost.id()).state());
    assertEquals(0, clusterFixture.snapshot().tasksOn(a).load().active());
  }

  @Test
  void nodeInUnknownStateKeepsItsTasks() {
    NodeId a = clusterFixture.node("a");
    clusterFixture.node("b");
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 2));
    List<Task> before = clusterFixture.tasks(id);
    clusterFixture.state(a, Node.State.UNKNOWN);
    clusterFixture.settle();
    assertEquals(before, clusterFixture.tasks(id));
  }

  @Test
  void tasksOfRemovedNodeAreReplacedAndOrphaned() {
    NodeId a = clusterFixture.node("a");
    NodeId b = clusterFixture.node("b");
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 2));
    clusterFixture.apply(new Change.RemoveNode(a));
    clusterFixture.settle();
    assertEquals(2, clusterFixture.liveTasks(id).size());
    assertEquals(Set.of(b), nodesOf(id));
    assertTrue(
        clusterFixture.tasks(id).stream()
            .filter(t -> t.node().equals(a))
            .allMatch(t -> t.state() == TaskState.ORPHANED));
  }

  @Test
  void orphanedTaskIsReplacedImmediatelyDespiteRestartPolicy() {
    NodeId a = clusterFixture.node("a");
    ServiceId id =
        running(
            ServiceSpecFixtures.restart(
                ServiceSpecFixtures.replicated("web", 1),
                RestartCondition.NONE,
                Duration.ofMinutes(1)));
    Task lost = clusterFixture.only(clusterFixture.liveTasks(id));
    NodeId b = clusterFixture.node("b");
    TaskStatus givenUp = TaskStatus.of(TaskState.ORPHANED, clusterFixture.now(), "node removed");
    clusterFixture.apply(Change.AdvanceTask.report(lost.id(), givenUp), new Change.RemoveNode(a));
    clusterFixture.settle();
    Task next = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(TaskState.RUNNING, next.desired());
    assertEquals(b, next.node());
  }

  @Test
  void massFailureDelaysReschedulingForGracePeriod() {
    List<NodeId> nodes = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      nodes.add(clusterFixture.node("n" + i));
    }
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 6));
    List<Task> before = clusterFixture.tasks(id);
    nodes.subList(0, 3).forEach(node -> clusterFixture.state(node, Node.State.DOWN));
    clusterFixture.settle();
    assertEquals(
        before, clusterFixture.tasks(id), "half of the nodes: more likely it is the network");
    assertEquals(
        clusterFixture.now().plus(MassFailure.GRACE),
        clusterFixture
            .reconcileKey(
                new SlotKey(
                    id,
                    before.stream()
                        .filter(t -> t.node().equals(nodes.getFirst()))
                        .findFirst()
                        .orElseThrow()
                        .slot()))
            .wakeAt());
    clusterFixture.failOver();
    clusterFixture.advanceTime(MassFailure.GRACE.minusMillis(1));
    assertEquals(before, clusterFixture.tasks(id));
    clusterFixture.advanceTime(Duration.ofMillis(1));
    assertEquals(Set.copyOf(nodes.subList(3, 6)), nodesOf(id));
  }

  @Test
  void failureOfOneThirdOfNodesDoesNotDelayRescheduling() {
    List<NodeId> nodes = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      nodes.add(clusterFixture.node("n" + i));
    }
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 6));
    nodes.subList(0, 2).forEach(node -> clusterFixture.state(node, Node.State.DOWN));
    clusterFixture.settle();
    assertEquals(Set.copyOf(nodes.subList(2, 6)), nodesOf(id));
  }

  @Test
  void laterNodeFailureDoesNotChangeMassFailureGracePeriod() {
    List<NodeId> nodes = Stream.of("a", "b", "c", "d").map(clusterFixture::node).toList();
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 4));
    nodes.subList(0, 2).forEach(node -> clusterFixture.state(node, Node.State.DOWN));
    clusterFixture.advanceTime(Duration.ofSeconds(11));
    clusterFixture.state(nodes.get(2), Node.State.DOWN);
    clusterFixture.advanceTime(Duration.ofSeconds(18));
    assertEquals(Set.copyOf(nodes), nodesOf(id));
    clusterFixture.advanceTime(Duration.ofSeconds(1));
    assertEquals(Set.of(nodes.get(3)), nodesOf(id));
  }

  @Test
  void nodeThatRecoversDoesNotExtendReschedulingDelayAfterMassFailure() {
    List<NodeId> nodes = Stream.of("a", "b", "c", "d").map(clusterFixture::node).toList();
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 4));
    nodes.subList(0, 2).forEach(node -> clusterFixture.state(node, Node.State.DOWN));
    clusterFixture.advanceTime(Duration.ofSeconds(9));
    clusterFixture.state(nodes.get(2), Node.State.DOWN);
    clusterFixture.failOver();
    clusterFixture.settle();
    clusterFixture.state(nodes.get(2), Node.State.READY);
    clusterFixture.advanceTime(Duration.ofSeconds(21));
    assertEquals(Set.copyOf(nodes.subList(2, 4)), nodesOf(id));
  }

  @Test
  void staggeredNodeFailuresAreNotAMassFailure() {
    List<NodeId> nodes = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      nodes.add(clusterFixture.node("n" + i));
    }
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 4));
    for (NodeId node : nodes.subList(0, 3)) {
      clusterFixture.state(node, Node.State.DOWN);
      clusterFixture.advanceTime(Duration.ofSeconds(11));
      assertFalse(nodesOf(id).contains(node));
    }
    assertEquals(4, clusterFixture.liveTasks(id).size());
  }

  @Test
  void tasksMoveOffNodeThatNoLongerMeetsConstraint() {
    NodeId a = clusterFixture.node("a");
    NodeId b = clusterFixture.node("b");
    clusterFixture.label(a, "zone", "x");
    ServiceId id =
        running(
            ServiceSpecFixtures.constraint(
                ServiceSpecFixtures.replicated("web", 2), "node.labels.zone==x"));
    assertEquals(Set.of(a), nodesOf(id));
    clusterFixture.label(a, "zone", "y");
    clusterFixture.label(b, "zone", "x");
    clusterFixture.run();
    assertEquals(Set.of(b), nodesOf(id));
    assertEquals(2, clusterFixture.liveTasks(id).size());
  }

  @Test
  void nodeWithReducedCapacityKeepsItsOldestTasks() {
    NodeId a = clusterFixture.node("a", 4, spec -> spec);
    ServiceSpec spec = ServiceSpecFixtures.cpus(ServiceSpecFixtures.replicated("web", 2), 1);
    ServiceId id = running(spec);
    clusterFixture.advanceTime(Duration.ofSeconds(1));
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 4));
    clusterFixture.run();
    List<Task> oldest = clusterFixture.tasks(id).subList(0, 2);
    Node node = clusterFixture.node(a);
    var description = node.description().toBuilder();
    description.getResourcesBuilder().setNanoCpus(2_000_000_000);
    clusterFixture.apply(new Change.PutNode(node.withDescription(description.build())));
    clusterFixture.settle();
    assertEquals(
        oldest.stream().map(Task::id).toList(),
        clusterFixture.liveTasks(id).stream()
            .filter(t -> t.node().equals(a))
            .map(Task::id)
            .toList());
  }

  // ---- global services

  @Test
  void globalServiceRunsOnEveryActiveNode() {
    NodeId a = clusterFixture.node("a");
    NodeId b = clusterFixture.node("b");
    NodeId paused = clusterFixture.node("paused");
    clusterFixture.availability(paused, Availability.PAUSE);
    ServiceId id = running(ServiceSpecFixtures.global("agent"));
    assertEquals(Set.of(a, b), nodesOf(id));
    NodeId late = clusterFixture.node("late");
    clusterFixture.run();
    assertEquals(Set.of(a, b, late), nodesOf(id));
    clusterFixture.availability(paused, Availability.ACTIVE);
    clusterFixture.availability(b, Availability.DRAIN);
    clusterFixture.run();
    assertEquals(Set.of(a, paused, late), nodesOf(id));
    clusterFixture.availability(b, Availability.ACTIVE);
    clusterFixture.run();
    assertEquals(Set.of(a, b, paused, late), nodesOf(id));
    clusterFixture.liveTasks(id).forEach(t -> assertEquals(new Slot.OnNode(t.node()), t.slot()));
  }

  @Test
  void globalUpdateSkipsAPausedNodeUntilItIsActive() {
    NodeId paused = clusterFixture.node("paused");
    ServiceSpec spec = ServiceSpecFixtures.global("agent");
    ServiceId id = running(spec);
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    NodeId active = clusterFixture.node("active");
    clusterFixture.run();
    clusterFixture.availability(paused, Availability.PAUSE);

    clusterFixture.update(id, ServiceSpecFixtures.image(spec, "two"));
    finishUpdate(id);

    assertEquals(Set.of(active), updatedNodes(id));
    Task kept = clusterFixture.only(clusterFixture.snapshot().tasksIn(id, old.slot()));
    assertEquals(old.id(), kept.id());
    assertTrue(kept.isRunnable());

    clusterFixture.availability(paused, Availability.ACTIVE);
    finishUpdate(id);

    assertEquals(Set.of(active, paused), updatedNodes(id));
    assertEquals(2, clusterFixture.liveTasks(id).size());
  }

  @Test
  void nodePausedBeforeItsReplacementIsAssignedKeepsTheOldGlobalTask() {
    NodeId node = clusterFixture.node("a");
    ServiceSpec spec = ServiceSpecFixtures.global("agent");
    ServiceId id = running(spec);
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.update(id, ServiceSpecFixtures.image(spec, "two"));
    for (int pass = 0; pass < 2; pass++) {
      clusterFixture.carryOut(clusterFixture.reconcileKey(new ServiceKey(id)));
    }
    assertEquals(2, clusterFixture.liveTasks(id).size());

    clusterFixture.availability(node, Availability.PAUSE);
    finishUpdate(id);

    assertEquals(old.id(), clusterFixture.only(clusterFixture.liveTasks(id)).id());
  }

  private void finishUpdate(ServiceId id) {
    for (int i = 0; i < 3; i++) {
      clusterFixture.run();
      clusterFixture.advanceTime(Duration.ofMinutes(1));
    }
    assertEquals(UpdateState.COMPLETED, UpdateRules.state(clusterFixture.service(id)));
  }

  private Set<NodeId> updatedNodes(ServiceId id) {
    return clusterFixture.liveTasks(id).stream()
        .filter(clusterFixture.service(id).template()::isCurrent)
        .map(Task::node)
        .collect(Collectors.toSet());
  }

  @Test
  void globalTaskContinuesWhenItsDownNodeReturns() {
    NodeId a = clusterFixture.node("a");
    clusterFixture.node("b");
    clusterFixture.node("c");
    ServiceId id = running(ServiceSpecFixtures.global("agent"));
    List<Task> before = clusterFixture.tasks(id);
    clusterFixture.state(a, Node.State.DOWN);
    clusterFixture.settle();
    assertEquals(before, clusterFixture.tasks(id));
    clusterFixture.state(a, Node.State.READY);
    clusterFixture.run();
    assertEquals(3, clusterFixture.liveTasks(id).size());
    assertEquals(before, clusterFixture.tasks(id), "the same task continues");
  }

  @Test
  void pendingGlobalTaskIsDeletedWhenUpdateReplacesIt() {
    clusterFixture.node("n");
    ServiceSpec spec = ServiceSpecFixtures.cpus(ServiceSpecFixtures.global("all"), 100);
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.settle();
    Task waiting = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(TaskState.PENDING, waiting.state());
    clusterFixture.update(id, ServiceSpecFixtures.cpus(spec, 1));
    clusterFixture.run();
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.tasks(id)).state());
  }

  @Test
  void globalServiceRunsOnlyOnNodesThatMeetItsConstraint() {
    NodeId a = clusterFixture.node("a");
    NodeId b = clusterFixture.node("b");
    clusterFixture.label(a, "zone", "x");
    ServiceSpec spec =
        ServiceSpecFixtures.constraint(ServiceSpecFixtures.global("agent"), "node.labels.zone==x");
    ServiceId id = running(spec);
    assertEquals(Set.of(a), nodesOf(id));
    clusterFixture.label(b, "zone", "x");
    clusterFixture.label(a, "zone", "y");
    clusterFixture.run();
    assertEquals(Set.of(b), nodesOf(id));
  }

  @Test
  void completedGlobalTaskRunsAgainAfterSpecChange() {
    NodeId a = clusterFixture.node("a");
    ServiceSpec spec =
        ServiceSpecFixtures.restart(
            ServiceSpecFixtures.global("job"), RestartCondition.ON_FAILURE, Duration.ZERO);
    ServiceId id = running(spec);
    clusterFixture.report(
        clusterFixture.only(clusterFixture.liveTasks(id)).id(), TaskState.COMPLETE);
    clusterFixture.run();
    assertEquals(Set.of(), nodesOf(id));
    clusterFixture.update(id, ServiceSpecFixtures.image(spec, "two"));
    clusterFixture.run();
    assertEquals(Set.of(a), nodesOf(id));
  }
}
