package dev.swarm.core.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.task.TaskControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.RemoveTaskRequest;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TaskRemovalTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final NodeId node = clusterFixture.node("n");

  private void remove(Task task) {
    Decision.Context context =
        new Decision.Context(
            clusterFixture.now(), clusterFixture.snapshot().index() + 1, () -> "unused");
    Verdict.Accepted<?> accepted =
        assertInstanceOf(
            Verdict.Accepted.class,
            TaskControl.remove(RemoveTaskRequest.newBuilder().setTaskId(task.id().value()).build())
                .decide(clusterFixture.snapshot(), context));
    clusterFixture.apply(accepted.changes().toArray(Change[]::new));
    clusterFixture.settle();
  }

  private boolean exists(TaskId id) {
    return clusterFixture.snapshot().tasks().contains(id);
  }

  @Test
  void removedTaskReleasesItsPortOnlyAfterStopping() {
    ServiceId web =
        clusterFixture.service(
            ServiceSpecFixtures.port(ServiceSpecFixtures.replicated("web", 1), 8080));
    clusterFixture.run();
    Task old = clusterFixture.only(clusterFixture.liveTasks(web));
    remove(old);
    assertEquals(TaskState.REMOVE, clusterFixture.task(old.id()).desired(), "its node is told to");
    Task next = clusterFixture.only(clusterFixture.liveTasks(web));
    assertEquals(TaskState.PENDING, next.state(), next.status().err());
    remove(clusterFixture.task(old.id()));
    assertTrue(exists(old.id()), "asking again does not make it stop sooner");
    clusterFixture.run();
    assertFalse(exists(old.id()));
    assertEquals(TaskState.RUNNING, clusterFixture.task(next.id()).state());
  }

  @Test
  void removalCompletesAfterLeaderChange() {
    ServiceId web = clusterFixture.service(ServiceSpecFixtures.replicated("web", 2));
    clusterFixture.run();
    Task old = clusterFixture.liveTasks(web).getFirst();
    remove(old);
    clusterFixture.failOver();
    clusterFixture.run();
    assertFalse(exists(old.id()));
    assertEquals(2, clusterFixture.liveTasks(web).size());
  }

  @Test
  void removedJobTaskIsReplaced() {
    ServiceId job = clusterFixture.job(ServiceSpecFixtures.job("job", 1, 1));
    clusterFixture.run();
    Task old = clusterFixture.only(clusterFixture.liveTasks(job));
    remove(old);
    clusterFixture.run();
    assertFalse(exists(old.id()));
    assertNotEquals(old.id(), clusterFixture.only(clusterFixture.liveTasks(job)).id());
  }

  @Test
  void pendingOrEndedTaskIsDeletedImmediately() {
    ServiceId big =
        clusterFixture.service(
            ServiceSpecFixtures.cpus(ServiceSpecFixtures.replicated("big", 1), 1000));
    clusterFixture.settle();
    Task waits = clusterFixture.only(clusterFixture.liveTasks(big));
    remove(waits);
    assertFalse(exists(waits.id()));
    ServiceId web = clusterFixture.service(ServiceSpecFixtures.replicated("web", 1));
    clusterFixture.run();
    Task ended = clusterFixture.only(clusterFixture.liveTasks(web));
    clusterFixture.report(ended.id(), TaskState.FAILED);
    clusterFixture.settle();
    remove(ended);
    assertFalse(exists(ended.id()));
  }

  /** The completed task filled its slot, so removing it must trigger a replacement immediately. */
  @Test
  void removingCompletedTaskCreatesReplacement() {
    ServiceId once =
        clusterFixture.service(
            ServiceSpecFixtures.restart(
                ServiceSpecFixtures.replicated("once", 2), RestartCondition.NONE, Duration.ZERO));
    clusterFixture.run();
    Task ended = clusterFixture.liveTasks(once).getFirst();
    clusterFixture.report(ended.id(), TaskState.COMPLETE);
    clusterFixture.settle();
    assertEquals(1, clusterFixture.liveTasks(once).size());
    remove(clusterFixture.task(ended.id()));
    assertFalse(exists(ended.id()));
    assertEquals(2, clusterFixture.liveTasks(once).size());
  }

  @Test
  void taskOnDownNodeIsDeletedImmediately() {
    ServiceId web = clusterFixture.service(ServiceSpecFixtures.replicated("web", 1));
    clusterFixture.run();
    Task old = clusterFixture.only(clusterFixture.liveTasks(web));
    clusterFixture.state(node, Node.State.DOWN);
    remove(old);
    assertFalse(exists(old.id()));
  }
}
