package dev.swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.spec.OnDisconnect;
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a task on a Down node is kept while its replacement fits on no other node. */
class StrandedTaskTest {
  private static final ServiceSpec PINNED =
      Specs.constraint(Specs.replicated("web", 1), "node.labels.zone==x");

  private final Stage stage = new Stage();
  private final NodeId a = stage.node("a");

  private Task stranded(ServiceSpec spec) {
    stage.label(a, "zone", "x");
    Task task = stage.only(stage.wanted(stage.running(spec)));
    stage.node("b");
    stage.state(a, Node.State.DOWN);
    stage.settle();
    return task;
  }

  @Test
  void pinnedTaskContinuesWhenItsNodeReturnsAfterDays() {
    Task task = stranded(PINNED);
    stage.pass(Duration.ofDays(2));
    stage.failOver();
    stage.settle();
    assertEquals(
        NodeWaits.Kind.NO_OTHER_NODE,
        NodeWaits.of(stage.snapshot(), stage.now()).getFirst().kind());
    stage.state(a, Node.State.READY);
    stage.run();
    assertEquals(List.of(task), stage.tasks());
  }

  @Test
  void taskIsReplacedOnceAnotherNodeFitsAndThenOrphanedIfOverdue() {
    Task task = stranded(PINNED);
    stage.pass(NodeReconciler.ORPHANED_AFTER);
    stage.label(new NodeId("b"), "zone", "x");
    stage.settle();
    assertEquals(new NodeId("b"), stage.only(stage.wanted(task.serviceId())).node());
    assertEquals(TaskState.ORPHANED, stage.task(task.id()).state());
  }

  @Test
  void drainStopsStrandedTask() {
    Task task = stranded(PINNED);
    stage.availability(a, Availability.DRAIN);
    stage.settle();
    assertEquals(TaskState.SHUTDOWN, stage.task(task.id()).desired());
  }

  @Test
  void constraintChangeStopsStrandedTask() {
    Task task = stranded(PINNED);
    stage.update(task.serviceId(), Specs.constraint(PINNED, "node.hostname!=a"));
    stage.settle();
    assertEquals(TaskState.SHUTDOWN, stage.task(task.id()).desired());
  }

  @Test
  void onDisconnectPolicyStopsTaskEvenIfNoOtherNodeFits() {
    Task task = stranded(Specs.label(PINNED, OnDisconnect.LABEL, "stop=30s"));
    assertEquals(TaskState.SHUTDOWN, stage.task(task.id()).desired());
  }

  @Test
  void onlyTasksWhoseReplacementsFitAreMovedOffDownNode() {
    ServiceId one = stage.running(Specs.cpus(Specs.replicated("one", 2), 1));
    ServiceId two = stage.running(Specs.cpus(Specs.replicated("two", 2), 1));
    NodeId small = stage.node("small", 3, spec -> spec);
    stage.state(a, Node.State.DOWN);
    stage.run();
    List<NodeId> nodes =
        stage.tasks().stream().filter(Task::isRunnable).map(Task::node).sorted().toList();
    assertEquals(List.of(a, small, small, small), nodes);
    stage.apply(new Change.RemoveService(one));
    stage.run();
    assertEquals(List.of(small, small), stage.wanted(two).stream().map(Task::node).toList());
  }

  @Test
  void updateOfAGlobalServiceDoesNotWaitForADownNode() {
    stage.node("b");
    ServiceSpec spec = Specs.volume(Specs.global("agent"), "state");
    ServiceId id = stage.running(spec);
    stage.state(a, Node.State.DOWN);
    stage.update(id, Specs.image(spec, "two"));
    stage.settle();
    Task next = stage.wanted(id).getLast();
    stage.report(next.id(), TaskState.READY);
    stage.settle();
    stage.tasks(id).stream()
        .filter(task -> !task.isRunnable() && task.node().equals(next.node()))
        .forEach(task -> stage.report(task.id(), TaskState.SHUTDOWN));
    stage.settle();
    stage.report(next.id(), TaskState.RUNNING);
    stage.pass(Duration.ofMinutes(1));
    assertEquals(UpdateState.COMPLETED, stage.service(id).updateStatus().orElseThrow().getState());
    stage.state(a, Node.State.READY);
    stage.run();
    assertEquals(
        List.of("two", "two"),
        stage.wanted(id).stream()
            .map(task -> task.template().spec().getContainer().getImage())
            .toList());
  }
}
