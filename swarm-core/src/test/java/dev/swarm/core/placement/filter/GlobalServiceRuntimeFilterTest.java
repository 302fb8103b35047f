package dev.swarm.core.placement.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class GlobalServiceRuntimeFilterTest {
  private static final ServiceSpec SPEC = ServiceSpecFixtures.global("agent");

  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final NodeId first = clusterFixture.node("a");
  private final NodeId second = clusterFixture.node("b");

  private ServiceId running(ServiceSpec spec) {
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    return id;
  }

  private List<NodeId> nodesOf(ServiceId id) {
    return clusterFixture.liveTasks(id).stream().map(Task::node).sorted().toList();
  }

  @Test
  void aNodeWithoutAnEngineGetsNoTaskAndDoesNotStallAnUpdate() {
    clusterFixture.runtimes(first, "none");
    ServiceId id = running(SPEC);
    assertEquals(List.of(second), nodesOf(id));
    clusterFixture.update(id, ServiceSpecFixtures.image(SPEC, "two"));
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    clusterFixture.run();
    assertEquals(
        UpdateState.COMPLETED, clusterFixture.service(id).updateStatus().orElseThrow().getState());
  }

  @Test
  void aGlobalJobSkipsANodeWithoutAnEngine() {
    clusterFixture.runtimes(first, "process");
    ServiceId id = clusterFixture.job(ServiceSpecFixtures.globalJob("job"));
    clusterFixture.settle();
    assertEquals(List.of(second), clusterFixture.tasks(id).stream().map(Task::node).toList());
  }

  @Test
  void globalTaskRunsOnlyWhileNodeReportsItsRuntime() {
    ServiceId id = running(SPEC);
    clusterFixture.runtimes(first, "none");
    clusterFixture.run();
    assertEquals(List.of(second), nodesOf(id));
    clusterFixture.runtimes(first, "container");
    clusterFixture.run();
    assertEquals(List.of(first, second), nodesOf(id));
  }

  @Test
  void unavailableEngineKeepsOldTaskAndLeavesNewTaskPending() {
    ServiceId id = running(SPEC);
    List<TaskId> before = clusterFixture.liveTasks(id).stream().map(Task::id).toList();
    clusterFixture.runtimes(first, Node.ENGINE_AWAY);
    ServiceId later = running(ServiceSpecFixtures.global("later"));
    assertEquals(before, clusterFixture.liveTasks(id).stream().map(Task::id).toList());
    Task held =
        clusterFixture.only(
            clusterFixture.liveTasks(later).stream().filter(t -> t.node().equals(first)).toList());
    assertEquals(TaskState.PENDING, held.state());
  }
}
