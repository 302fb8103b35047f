package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicatedAndGlobalJobTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  private List<Task> in(ServiceId job, TaskState state) {
    return in(clusterFixture, job, state);
  }

  private static List<Task> in(ClusterFixture clusterFixture, ServiceId job, TaskState state) {
    return clusterFixture.tasks().stream()
        .filter(task -> task.serviceId().equals(job) && task.isRunnable())
        .filter(task -> task.state() == state)
        .toList();
  }

  private void end(Task task, TaskState state) {
    clusterFixture.report(task.id(), state);
    clusterFixture.run();
  }

  @Property(tries = 60)
  void jobReachesAllCompletionsWithinConcurrencyLimit(
      @ForAll @IntRange(max = 12) int completions, @ForAll @IntRange(min = 1, max = 5) int at) {
    ClusterFixture cluster = new ClusterFixture();
    cluster.node("n");
    ServiceId job = cluster.job(ServiceSpecFixtures.job("batch", completions, at));
    cluster.run();
    int done = 0;
    while (true) {
      List<Task> running = in(cluster, job, TaskState.RUNNING);
      assertEquals(Math.min(at, completions - done), running.size());
      if (running.isEmpty()) {
        break;
      }
      cluster.report(running.getFirst().id(), TaskState.COMPLETE);
      cluster.run();
      done++;
    }
    assertEquals(completions, done);
    assertEquals(
        completions,
        in(cluster, job, TaskState.COMPLETE).stream().map(Task::slot).distinct().count());
  }

  @Test
  void jobTaskHasDesiredStateComplete() {
    clusterFixture.node("n");
    ServiceId job = clusterFixture.job(ServiceSpecFixtures.job("batch", 1, 1));
    clusterFixture.run();
    assertEquals(TaskState.COMPLETE, clusterFixture.only(clusterFixture.liveTasks(job)).desired());
  }

  @Test
  void failedTaskIsRetriedButCompletedTaskIsNot() {
    clusterFixture.node("n");
    ServiceSpec spec =
        ServiceSpecFixtures.restart(
            ServiceSpecFixtures.job("batch", 1, 1), RestartCondition.ANY, Duration.ZERO);
    ServiceId job = clusterFixture.job(spec);
    clusterFixture.run();
    end(clusterFixture.only(clusterFixture.liveTasks(job)), TaskState.FAILED);
    end(clusterFixture.only(in(job, TaskState.RUNNING)), TaskState.COMPLETE);
    assertEquals(1, in(job, TaskState.COMPLETE).size());
    assertEquals(2, clusterFixture.tasks().size(), "the failure stays as history");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void taskThatMayHaveFinishedRunsAgainOnlyOnRequest(boolean global) {
    clusterFixture.node("n");
    ServiceSpec spec =
        ServiceSpecFixtures.restart(
            global ? ServiceSpecFixtures.globalJob("pay") : ServiceSpecFixtures.job("pay", 1, 1),
            RestartCondition.ANY,
            Duration.ZERO);
    ServiceId job = clusterFixture.job(spec);
    clusterFixture.run();
    clusterFixture.apply(
        Change.AdvanceTask.report(
            clusterFixture.only(clusterFixture.liveTasks(job)).id(),
            TaskStatus.of(TaskState.FAILED, clusterFixture.now(), "failed")
                .withErr(TaskPhrase.JOB_EXITED_UNOBSERVED.text())));
    clusterFixture.run();
    clusterFixture.failOver();
    clusterFixture.advanceTime(Duration.ofHours(1));
    clusterFixture.run();
    assertEquals(TaskState.FAILED, clusterFixture.only(clusterFixture.tasks(job)).state());

    clusterFixture.runAgain(job, spec);
    clusterFixture.run();
    assertEquals(1, in(job, TaskState.RUNNING).size());
  }

  @Test
  void failingJobReplicaIsNotRetriedAfterMaxAttempts() {
    clusterFixture.node("n");
    ServiceSpec spec =
        ServiceSpecFixtures.attempts(
            ServiceSpecFixtures.restart(
                ServiceSpecFixtures.job("batch", 2, 1), RestartCondition.ANY, Duration.ZERO),
            1,
            Duration.ZERO);
    ServiceId job = clusterFixture.job(spec);
    clusterFixture.run();
    end(clusterFixture.only(in(job, TaskState.RUNNING)), TaskState.FAILED);
    end(clusterFixture.only(in(job, TaskState.RUNNING)), TaskState.FAILED);
    end(clusterFixture.only(in(job, TaskState.RUNNING)), TaskState.COMPLETE);
    assertEquals(
        List.of(), in(job, TaskState.RUNNING), "the other slot had its turn, and no third");
  }

  @Test
  void anUpdateRunsTheJobAgain() {
    clusterFixture.node("n");
    ServiceSpec spec = ServiceSpecFixtures.job("batch", 2, 2);
    ServiceId job = clusterFixture.job(spec);
    clusterFixture.run();
    end(in(job, TaskState.RUNNING).getFirst(), TaskState.COMPLETE);
    Task left = clusterFixture.only(in(job, TaskState.RUNNING));
    clusterFixture.runAgain(job, spec);
    clusterFixture.run();
    assertTrue(
        clusterFixture.tasks().stream().noneMatch(task -> task.id().equals(left.id())),
        "what still ran is stopped and forgotten");
    assertEquals(2, in(job, TaskState.RUNNING).size());
    clusterFixture.failOver();
    clusterFixture.run();
    assertEquals(2, in(job, TaskState.RUNNING).size(), "another manager thinks the same");
    List.copyOf(in(job, TaskState.RUNNING)).forEach(task -> end(task, TaskState.COMPLETE));
    assertEquals(2, in(job, TaskState.COMPLETE).size());
  }

  @Test
  void rerunWithFewerCompletionsRemovesSurplusSlots() {
    clusterFixture.node("n");
    ServiceId job = clusterFixture.job(ServiceSpecFixtures.job("batch", 3, 3));
    clusterFixture.run();
    clusterFixture.runAgain(job, ServiceSpecFixtures.job("batch", 1, 1));
    clusterFixture.run();
    assertEquals(1, clusterFixture.tasks().size());
  }

  @Test
  void aGlobalJobRunsOnceOnEveryNode() {
    NodeId one = clusterFixture.node("one");
    ServiceId job = clusterFixture.job(ServiceSpecFixtures.globalJob("sweep"));
    clusterFixture.run();
    end(clusterFixture.only(in(job, TaskState.RUNNING)), TaskState.COMPLETE);
    clusterFixture.node("two");
    clusterFixture.run();
    assertEquals("two", clusterFixture.only(in(job, TaskState.RUNNING)).node().value());
    clusterFixture.availability(one, Availability.DRAIN);
    clusterFixture.run();
    clusterFixture.availability(one, Availability.ACTIVE);
    clusterFixture.run();
    assertEquals(1, in(job, TaskState.COMPLETE).size(), "what is done stays done");
    assertEquals(1, in(job, TaskState.RUNNING).size());
  }

  @Test
  void jobTaskOnDownNodeIsRescheduled() {
    NodeId one = clusterFixture.node("one");
    ServiceId job = clusterFixture.job(ServiceSpecFixtures.job("batch", 1, 1));
    clusterFixture.run();
    clusterFixture.node("two");
    clusterFixture.state(one, Node.State.DOWN);
    clusterFixture.advanceTime(RescheduleDelay.BRIEF_OUTAGE);
    clusterFixture.run();
    clusterFixture.report(clusterFixture.tasks(job).getLast().id(), TaskState.COMPLETE);
    clusterFixture.settle();
    assertEquals("two", clusterFixture.only(in(job, TaskState.COMPLETE)).node().value());
    assertEquals(List.of(), clusterFixture.liveTasks(job));
  }
}
