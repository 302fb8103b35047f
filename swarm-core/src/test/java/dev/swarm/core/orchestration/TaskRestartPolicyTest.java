package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.ReplacementPolicy;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TaskRestartPolicyTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  @BeforeEach
  void oneNode() {
    clusterFixture.node("n");
  }

  private ServiceId running(ServiceSpec spec) {
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    return id;
  }

  private static ServiceSpec spec(RestartCondition condition, Duration delay) {
    return ServiceSpecFixtures.restart(ServiceSpecFixtures.replicated("web", 1), condition, delay);
  }

  private void end(ServiceId id, TaskState state) {
    clusterFixture.report(clusterFixture.only(clusterFixture.liveTasks(id)).id(), state);
    clusterFixture.settle();
  }

  @ParameterizedTest
  @CsvSource({
    "ANY, COMPLETE, true",
    "ANY, FAILED, true",
    "ANY, REJECTED, true",
    "ON_FAILURE, COMPLETE, false",
    "ON_FAILURE, FAILED, true",
    "ON_FAILURE, REJECTED, true",
    "NONE, COMPLETE, false",
    "NONE, FAILED, false",
    "NONE, REJECTED, false",
  })
  void restartConditionDecidesWhetherEndedTaskIsReplaced(
      RestartCondition condition, TaskState ended, boolean replaced) {
    ServiceId id = running(spec(condition, Duration.ZERO));
    end(id, ended);
    assertEquals(replaced ? 1 : 0, clusterFixture.liveTasks(id).size());
    clusterFixture.failOver();
    clusterFixture.settle();
    assertEquals(
        replaced ? 1 : 0, clusterFixture.liveTasks(id).size(), "another manager thinks the same");
  }

  @Test
  void withoutAPolicyATaskIsReplacedAfterFiveSeconds() {
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 1));
    end(id, TaskState.COMPLETE);
    Task next = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(TaskState.READY, next.desired());
    clusterFixture.advanceTime(Duration.ofMillis(4999));
    assertEquals(TaskState.READY, clusterFixture.task(next.id()).desired());
    clusterFixture.advanceTime(Duration.ofMillis(1));
    assertEquals(TaskState.RUNNING, clusterFixture.task(next.id()).desired());
  }

  @Test
  void restartDelayTimerSurvivesLeaderChange() {
    ServiceId id = running(spec(RestartCondition.ANY, Duration.ofSeconds(7)));
    end(id, TaskState.FAILED);
    Task next = clusterFixture.only(clusterFixture.liveTasks(id));
    var due = next.meta().createdAt().plus(Duration.ofSeconds(7));
    assertEquals(due, clusterFixture.reconcileKey(new SlotKey(id, new Slot.Replica(1))).wakeAt());
    clusterFixture.advanceTime(Duration.ofSeconds(3));
    clusterFixture.failOver();
    assertEquals(due, clusterFixture.reconcileKey(new SlotKey(id, new Slot.Replica(1))).wakeAt());
    clusterFixture.advanceTime(Duration.ofSeconds(4));
    assertEquals(TaskState.RUNNING, clusterFixture.task(next.id()).desired());
  }

  @Test
  void restartAttemptsAreCountedAcrossLeaderChanges() {
    ServiceId id =
        running(
            ServiceSpecFixtures.attempts(
                spec(RestartCondition.ANY, Duration.ZERO), 3, Duration.ZERO));
    for (int restart = 1; restart <= 3; restart++) {
      end(id, TaskState.FAILED);
      assertEquals(1, clusterFixture.liveTasks(id).size(), "restart " + restart);
      clusterFixture.failOver();
      clusterFixture.settle();
    }
    end(id, TaskState.FAILED);
    assertEquals(0, clusterFixture.liveTasks(id).size());
    clusterFixture.failOver();
    clusterFixture.advanceTime(Duration.ofHours(1));
    assertEquals(0, clusterFixture.liveTasks(id).size());
  }

  @Test
  void restartsBeforeTheWindowDoNotCountTowardsMaxAttempts() {
    ServiceId id =
        running(
            ServiceSpecFixtures.attempts(
                spec(RestartCondition.ANY, Duration.ZERO), 2, Duration.ofSeconds(30)));
    end(id, TaskState.FAILED);
    clusterFixture.advanceTime(Duration.ofSeconds(20));
    end(id, TaskState.FAILED);
    clusterFixture.failOver();
    clusterFixture.advanceTime(Duration.ofSeconds(20));
    end(id, TaskState.FAILED);
    assertEquals(1, clusterFixture.liveTasks(id).size(), "the first is out of the window");
    end(id, TaskState.FAILED);
    assertEquals(0, clusterFixture.liveTasks(id).size());
  }

  @Test
  void replicaThatReachedMaxAttemptsStaysDownAfterTheRestartWindowEnds() {
    ServiceSpec spec =
        ServiceSpecFixtures.attempts(
            spec(RestartCondition.ON_FAILURE, Duration.ZERO), 1, Duration.ofSeconds(20));
    ServiceId id = running(spec);
    end(id, TaskState.FAILED);
    end(id, TaskState.FAILED);
    assertEquals(0, clusterFixture.liveTasks(id).size());
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    clusterFixture.failOver();
    clusterFixture.settle();
    assertEquals(0, clusterFixture.liveTasks(id).size(), "who looks when makes no difference");
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 2));
    clusterFixture.run();
    assertEquals(new Slot.Replica(2), clusterFixture.only(clusterFixture.liveTasks(id)).slot());
  }

  @Test
  void restartWindowIsMeasuredAtTaskEndNotAtReconcileTime() {
    ServiceId id =
        running(
            ServiceSpecFixtures.attempts(
                spec(RestartCondition.ANY, Duration.ZERO), 1, Duration.ofSeconds(20)));
    end(id, TaskState.FAILED);
    Task second = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.report(second.id(), TaskState.FAILED);
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    assertEquals(0, clusterFixture.liveTasks(id).size());
  }

  @Test
  void specChangeResetsRestartAttempts() {
    ServiceSpec spec =
        ServiceSpecFixtures.attempts(spec(RestartCondition.ANY, Duration.ZERO), 1, Duration.ZERO);
    ServiceId id = running(spec);
    end(id, TaskState.FAILED);
    end(id, TaskState.FAILED);
    assertEquals(0, clusterFixture.liveTasks(id).size());
    clusterFixture.update(id, ServiceSpecFixtures.image(spec, "two"));
    clusterFixture.run();
    assertEquals(1, clusterFixture.liveTasks(id).size());
    end(id, TaskState.FAILED);
    assertEquals(1, clusterFixture.liveTasks(id).size());
    end(id, TaskState.FAILED);
    assertEquals(0, clusterFixture.liveTasks(id).size());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void taskHistoryIsPrunedToLimit(int limit) {
    clusterFixture.historyLimit(limit);
    ServiceId id = running(spec(RestartCondition.ANY, Duration.ZERO));
    for (int i = 0; i < 6; i++) {
      end(id, TaskState.FAILED);
    }
    assertEquals(
        Math.max(limit, 1), clusterFixture.tasks(id).size(), "those that ended and the one wanted");
    assertTrue(clusterFixture.tasks(id).getLast().isRunnable());
  }

  @Test
  void loweringHistoryLimitPrunesImmediately() {
    clusterFixture.historyLimit(5);
    ServiceId id = running(spec(RestartCondition.ANY, Duration.ZERO));
    for (int i = 0; i < 6; i++) {
      end(id, TaskState.FAILED);
    }
    assertEquals(5, clusterFixture.tasks(id).size());
    clusterFixture.historyLimit(2);
    clusterFixture.settle();
    assertEquals(2, clusterFixture.tasks(id).size());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  void completedTaskIsNotRerunWithAnyHistoryLimit(int limit) {
    clusterFixture.historyLimit(limit);
    ServiceId id = running(spec(RestartCondition.ON_FAILURE, Duration.ZERO));
    end(id, TaskState.FAILED);
    end(id, TaskState.COMPLETE);
    clusterFixture.failOver();
    clusterFixture.settle();
    assertEquals(0, clusterFixture.liveTasks(id).size(), "the next manager must not run it again");
  }

  @Test
  void aReplacementWaitsUntilTheOldTaskIsKnownToHaveStopped() {
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 1);
    ServiceId id = running(spec);
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.update(id, ServiceSpecFixtures.image(spec, "two"));
    clusterFixture.settle();
    Task made = clusterFixture.liveTasks(id).getLast();
    clusterFixture.report(made.id(), TaskState.READY);
    clusterFixture.settle();
    assertEquals(TaskState.SHUTDOWN, clusterFixture.task(old.id()).desired());
    assertEquals(TaskState.READY, clusterFixture.task(made.id()).desired());
    assertEquals(old.node(), made.node());
    clusterFixture.advanceTime(ReplacementPolicy.OLD_TASK_TIMEOUT.multipliedBy(60));
    assertEquals(TaskState.READY, clusterFixture.task(made.id()).desired());
    clusterFixture.report(old.id(), TaskState.SHUTDOWN);
    clusterFixture.settle();
    assertEquals(TaskState.RUNNING, clusterFixture.task(made.id()).desired());
  }

  @Test
  void removedServiceLeavesNoTasks() {
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 3));
    Service service = clusterFixture.service(id);
    clusterFixture.apply(new dev.swarm.core.store.Change.RemoveService(service.id()));
    clusterFixture.settle();
    clusterFixture.tasks(id).forEach(task -> assertEquals(TaskState.REMOVE, task.desired()));
    clusterFixture.run();
    assertEquals(0, clusterFixture.tasks(id).size());
    assertTrue(clusterFixture.snapshot().tasksOf().isEmpty());
  }
}
