package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnreplaceableTaskOnDownNodeTest {
  private static final ServiceSpec PINNED =
      ServiceSpecFixtures.constraint(
          ServiceSpecFixtures.replicated("web", 1), "node.labels.zone==x");

  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final NodeId a = clusterFixture.node("a");

  private Task stranded(ServiceSpec spec) {
    clusterFixture.label(a, "zone", "x");
    Task task = clusterFixture.only(clusterFixture.liveTasks(clusterFixture.running(spec)));
    clusterFixture.node("b");
    clusterFixture.state(a, Node.State.DOWN);
    clusterFixture.settle();
    return task;
  }

  @Test
  void pinnedTaskContinuesWhenItsNodeReturnsAfterDays() {
    Task task = stranded(PINNED);
    clusterFixture.advanceTime(Duration.ofDays(2));
    clusterFixture.failOver();
    clusterFixture.settle();
    assertEquals(
        NodeWaits.Kind.NO_OTHER_NODE,
        NodeWaits.of(clusterFixture.snapshot(), clusterFixture.now()).getFirst().kind());
    clusterFixture.state(a, Node.State.READY);
    clusterFixture.run();
    assertEquals(List.of(task), clusterFixture.tasks());
  }

  @Test
  void afterLongNodeOutageTaskIsReplacedAndOrphanedWhenAnotherNodeFits() {
    Task task = stranded(PINNED);
    clusterFixture.advanceTime(NodeReconciler.ORPHANED_AFTER);
    clusterFixture.label(new NodeId("b"), "zone", "x");
    clusterFixture.settle();
    clusterFixture.report(clusterFixture.tasks().getLast().id(), TaskState.RUNNING);
    clusterFixture.settle();
    assertEquals(
        new NodeId("b"), clusterFixture.only(clusterFixture.liveTasks(task.serviceId())).node());
    assertEquals(TaskState.ORPHANED, clusterFixture.task(task.id()).state());
  }

  @Test
  void drainingDownNodeStopsTaskThatFitsNowhereElse() {
    Task task = stranded(PINNED);
    clusterFixture.availability(a, Availability.DRAIN);
    clusterFixture.settle();
    assertEquals(TaskState.SHUTDOWN, clusterFixture.task(task.id()).desired());
  }

  @Test
  void constraintExcludingDownNodeStopsTaskThatFitsNowhereElse() {
    Task task = stranded(PINNED);
    clusterFixture.update(
        task.serviceId(), ServiceSpecFixtures.constraint(PINNED, "node.hostname!=a"));
    clusterFixture.settle();
    assertEquals(TaskState.SHUTDOWN, clusterFixture.task(task.id()).desired());
  }

  @Test
  void taskSetToStopOnDisconnectIsShutDownEvenIfNoOtherNodeFits() {
    Task task = stranded(ServiceSpecFixtures.label(PINNED, OnDisconnect.LABEL, "stop=30s"));
    clusterFixture.advanceTime(Duration.ofSeconds(30));
    assertEquals(TaskState.SHUTDOWN, clusterFixture.task(task.id()).desired());
  }

  @Test
  void onlyTasksWhoseReplacementsFitAreMovedOffDownNode() {
    ServiceId one =
        clusterFixture.running(
            ServiceSpecFixtures.cpus(ServiceSpecFixtures.replicated("one", 2), 1));
    ServiceId two =
        clusterFixture.running(
            ServiceSpecFixtures.cpus(ServiceSpecFixtures.replicated("two", 2), 1));
    NodeId small = clusterFixture.node("small", 3, spec -> spec);
    clusterFixture.state(a, Node.State.DOWN);
    clusterFixture.run();
    List<NodeId> nodes =
        clusterFixture.tasks().stream().filter(Task::isRunnable).map(Task::node).sorted().toList();
    assertEquals(List.of(a, small, small, small), nodes);
    clusterFixture.apply(new Change.RemoveService(one));
    clusterFixture.run();
    assertEquals(
        List.of(small, small), clusterFixture.liveTasks(two).stream().map(Task::node).toList());
  }

  @Test
  void updateOfAGlobalServiceDoesNotWaitForADownNode() {
    clusterFixture.node("b");
    ServiceSpec spec = ServiceSpecFixtures.volume(ServiceSpecFixtures.global("agent"), "state");
    ServiceId id = clusterFixture.running(spec);
    clusterFixture.state(a, Node.State.DOWN);
    clusterFixture.update(id, ServiceSpecFixtures.image(spec, "two"));
    clusterFixture.settle();
    Task next = clusterFixture.liveTasks(id).getLast();
    clusterFixture.report(next.id(), TaskState.READY);
    clusterFixture.settle();
    clusterFixture.tasks(id).stream()
        .filter(task -> !task.isRunnable() && task.node().equals(next.node()))
        .forEach(task -> clusterFixture.report(task.id(), TaskState.SHUTDOWN));
    clusterFixture.settle();
    clusterFixture.report(next.id(), TaskState.RUNNING);
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    assertEquals(
        UpdateState.COMPLETED, clusterFixture.service(id).updateStatus().orElseThrow().getState());
    clusterFixture.state(a, Node.State.READY);
    clusterFixture.run();
    assertEquals(
        List.of("two", "two"),
        clusterFixture.liveTasks(id).stream()
            .map(task -> task.template().spec().getContainer().getImage())
            .toList());
  }
}
