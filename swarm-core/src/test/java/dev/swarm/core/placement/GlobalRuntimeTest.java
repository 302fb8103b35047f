package dev.swarm.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a global service has tasks only on nodes that offer its runtime. */
class GlobalRuntimeTest {
  private static final ServiceSpec SPEC = Specs.global("agent");

  private final Stage stage = new Stage();
  private final NodeId first = stage.node("a");
  private final NodeId second = stage.node("b");

  private ServiceId running(ServiceSpec spec) {
    ServiceId id = stage.service(spec);
    stage.run();
    return id;
  }

  private List<NodeId> nodesOf(ServiceId id) {
    return stage.wanted(id).stream().map(Task::node).sorted().toList();
  }

  @Test
  void aNodeWithoutAnEngineGetsNoTaskAndDoesNotStallAnUpdate() {
    stage.runtimes(first, "none");
    ServiceId id = running(SPEC);
    assertEquals(List.of(second), nodesOf(id));
    stage.update(id, Specs.image(SPEC, "two"));
    stage.run();
    stage.pass(Duration.ofMinutes(1));
    stage.run();
    assertEquals(UpdateState.COMPLETED, stage.service(id).updateStatus().orElseThrow().getState());
  }

  @Test
  void aGlobalJobSkipsANodeWithoutAnEngine() {
    stage.runtimes(first, "process");
    ServiceId id = stage.job(Specs.globalJob("job"));
    stage.settle();
    assertEquals(List.of(second), stage.tasks(id).stream().map(Task::node).toList());
  }

  @Test
  void tasksFollowTheRuntimesThatANodeReports() {
    ServiceId id = running(SPEC);
    stage.runtimes(first, "none");
    stage.run();
    assertEquals(List.of(second), nodesOf(id));
    stage.runtimes(first, "container");
    stage.run();
    assertEquals(List.of(first, second), nodesOf(id));
  }

  @Test
  void unavailableEngineKeepsOldTaskAndLeavesNewTaskPending() {
    ServiceId id = running(SPEC);
    List<TaskId> before = stage.wanted(id).stream().map(Task::id).toList();
    stage.runtimes(first, Node.ENGINE_AWAY);
    ServiceId later = running(Specs.global("later"));
    assertEquals(before, stage.wanted(id).stream().map(Task::id).toList());
    Task held =
        stage.only(stage.wanted(later).stream().filter(t -> t.node().equals(first)).toList());
    assertEquals(TaskState.PENDING, held.state());
  }
}
