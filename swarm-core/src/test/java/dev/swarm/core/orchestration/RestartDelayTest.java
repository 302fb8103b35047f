package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.task.TaskControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.RestartPolicy;
import dev.swarm.core.model.spec.RestartPolicy.Condition;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.ListTasksRequest;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestartDelayTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  private static ServiceSpec every(Duration delay) {
    return ServiceSpecFixtures.restart(
        ServiceSpecFixtures.replicated("web", 1), RestartCondition.ANY, delay);
  }

  private ServiceId service(ServiceSpec spec) {
    clusterFixture.node("n");
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.settle();
    return id;
  }

  /** Ends every task immediately in state {@code end}, and returns the times of the attempts. */
  private List<Duration> tries(ServiceId id, TaskState end, Duration within) {
    Instant begin = clusterFixture.now();
    List<Duration> tries = new ArrayList<>();
    while (true) {
      clusterFixture.settle();
      List<Task> at =
          clusterFixture.tasks(id).stream()
              .filter(task -> task.isDispatched() && !task.state().isTerminal())
              .toList();
      for (Task task : at) {
        if (task.desired() == TaskState.READY && end != TaskState.REJECTED) {
          clusterFixture.report(task.id(), TaskState.READY);
        } else {
          tries.add(Duration.between(begin, clusterFixture.now()));
          clusterFixture.report(task.id(), end);
        }
      }
      if (at.stream().allMatch(Task::isHeld) && clusterFixture.now().isAfter(begin.plus(within))) {
        return tries;
      }
      clusterFixture.advanceTime(
          Duration.ofMillis(at.isEmpty() || at.stream().allMatch(Task::isHeld) ? 100 : 0));
    }
  }

  @Property
  void backoffStaysBetweenPolicyDelayAndCap(
      @ForAll @LongRange(max = 1_000_000) long delayMillis,
      @ForAll @IntRange(max = 1000) int failures,
      @ForAll int id) {
    RestartPolicy policy =
        new RestartPolicy(Condition.ANY, Duration.ofMillis(delayMillis), 0, Duration.ZERO);
    Duration wait = RestartDelay.wait(policy, failures, new TaskId("t" + id));
    assertTrue(wait.compareTo(policy.delay()) >= 0);
    Duration most =
        policy.delay().compareTo(RestartDelay.MAX) > 0 ? policy.delay() : RestartDelay.MAX;
    assertTrue(wait.compareTo(most) <= 0);
    if (failures <= 1) {
      assertEquals(policy.delay(), wait);
    }
    Duration next = RestartDelay.wait(policy, failures + 1, new TaskId("t" + id));
    assertTrue(next.compareTo(wait) >= 0, "the next one is not sooner");
  }

  @ParameterizedTest
  @EnumSource(
      value = TaskState.class,
      names = {"FAILED", "REJECTED"})
  void restartDelayDoublesAfterEachFailure(TaskState end) {
    ServiceId id = service(every(Duration.ofSeconds(5)));
    List<Duration> tries = tries(id, end, Duration.ofMinutes(30));
    assertEquals(5, tries.get(1).minus(tries.get(0)).toSeconds());
    for (int i = 2; i < tries.size(); i++) {
      long seconds = tries.get(i).minus(tries.get(i - 1)).toSeconds();
      long full = Math.min(300, 5L << (i - 1));
      assertTrue(seconds <= full && seconds >= full * 8 / 10, i + ": " + seconds);
    }
    assertTrue(tries.size() < 15, "in half an hour: " + tries);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 5})
  void rejectedTasksDoNotExhaustMaxAttemptsImmediately(long delaySeconds) {
    ServiceId id =
        service(
            ServiceSpecFixtures.attempts(
                every(Duration.ofSeconds(delaySeconds)), 3, Duration.ZERO));
    List<Duration> tries = tries(id, TaskState.REJECTED, Duration.ofMinutes(5));
    assertEquals(4, tries.size(), "one, and three more");
    assertTrue(tries.getLast().compareTo(Duration.ofSeconds(delaySeconds == 0 ? 2 : 30)) > 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  void failureCountSurvivesHistoryPruningAndLeaderChange(int limit) {
    clusterFixture.historyLimit(limit);
    ServiceId id = service(every(Duration.ofSeconds(5)));
    for (int i = 0; i < 5; i++) {
      tries(id, TaskState.REJECTED, Duration.ofSeconds(20));
      clusterFixture.failOver();
    }
    Task held = clusterFixture.only(clusterFixture.liveTasks(id));
    assertTrue(held.attempt().failures() >= 4);
    assertEquals(
        RestartDelay.dueAt(held),
        clusterFixture.reconcileKey(new SlotKey(id, new Slot.Replica(1))).wakeAt());
  }

  @Test
  void replacementOfRejectedTaskIsScheduledOnlyAfterDelay() {
    ServiceId id = service(every(Duration.ofSeconds(5)));
    clusterFixture.report(
        clusterFixture.only(clusterFixture.liveTasks(id)).id(), TaskState.REJECTED);
    clusterFixture.settle();
    Task held = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(TaskState.READY, held.desired());
    assertTrue(held.node().isNone());
    clusterFixture.advanceTime(Duration.ofSeconds(5));
    assertFalse(clusterFixture.task(held.id()).node().isNone());
    assertEquals(TaskState.RUNNING, clusterFixture.task(held.id()).desired());
  }

  @Test
  void healthyRunResetsFailureCount() {
    ServiceId id = service(every(Duration.ofSeconds(5)));
    tries(id, TaskState.REJECTED, Duration.ofSeconds(100));
    assertTrue(clusterFixture.only(clusterFixture.liveTasks(id)).attempt().failures() > 3);
    clusterFixture.advanceTime(RestartDelay.MAX);
    clusterFixture.run();
    clusterFixture.advanceTime(RestartDelay.HEALTHY.minusMillis(1));
    Task short_ = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.report(short_.id(), TaskState.FAILED);
    clusterFixture.settle();
    assertTrue(
        clusterFixture.only(clusterFixture.liveTasks(id)).attempt().failures() > 4,
        "not long enough");
    clusterFixture.advanceTime(RestartDelay.MAX);
    clusterFixture.run();
    clusterFixture.advanceTime(RestartDelay.HEALTHY);
    clusterFixture.report(clusterFixture.only(clusterFixture.liveTasks(id)).id(), TaskState.FAILED);
    clusterFixture.settle();
    assertEquals(1, clusterFixture.only(clusterFixture.liveTasks(id)).attempt().failures());
  }

  @Test
  void completedTaskRestartsAfterConstantDelay() {
    ServiceId id = service(every(Duration.ofSeconds(5)));
    List<Duration> tries = tries(id, TaskState.COMPLETE, Duration.ofMinutes(2));
    for (int i = 1; i < tries.size(); i++) {
      assertEquals(5, tries.get(i).minus(tries.get(i - 1)).toSeconds());
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = TaskState.class,
      names = {"FAILED", "REJECTED"})
  void updateOfFailingServiceStartsImmediatelyAndResetsBackoff(TaskState end) {
    ServiceSpec spec = every(Duration.ofSeconds(5));
    ServiceId id = service(spec);
    tries(id, end, Duration.ofMinutes(10));
    Instant before = clusterFixture.now();
    clusterFixture.update(id, ServiceSpecFixtures.image(spec, "two"));
    clusterFixture.run();
    Task made = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(TaskState.RUNNING, made.state());
    assertEquals(0, made.attempt().failures());
    assertEquals(before, clusterFixture.now());
    clusterFixture.report(made.id(), TaskState.FAILED);
    clusterFixture.settle();
    assertEquals(1, clusterFixture.only(clusterFixture.liveTasks(id)).attempt().failures());
  }

  @Test
  void forcedUpdateSkipsBackoff() {
    ServiceSpec spec = every(Duration.ofSeconds(5));
    ServiceId id = service(spec);
    tries(id, TaskState.REJECTED, Duration.ofMinutes(10));
    clusterFixture.update(
        id, ServiceSpecFixtures.with(spec, s -> s.getTaskBuilder().setForceUpdate(1)));
    clusterFixture.run();
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.liveTasks(id)).state());
  }

  @Test
  void globalServiceCountsFailuresPerNode() {
    clusterFixture.node("m");
    ServiceId id =
        service(
            ServiceSpecFixtures.restart(
                ServiceSpecFixtures.global("all"), RestartCondition.ANY, Duration.ofSeconds(5)));
    for (int i = 0; i < 6; i++) {
      for (Task task : clusterFixture.tasks(id)) {
        if (task.isDispatched() && !task.state().isTerminal()) {
          boolean broken = task.node().equals(new NodeId("m"));
          clusterFixture.report(task.id(), broken ? TaskState.REJECTED : TaskState.RUNNING);
        }
      }
      clusterFixture.settle();
      clusterFixture.advanceTime(RestartDelay.MAX);
    }
    List<Task> wanted = clusterFixture.liveTasks(id);
    assertEquals(2, wanted.size());
    for (Task task : wanted) {
      assertEquals(task.node().equals(new NodeId("m")) ? 6 : 0, task.attempt().failures());
    }
  }

  @Test
  void failingJobTaskBacksOff() {
    clusterFixture.node("n");
    ServiceId id =
        clusterFixture.job(
            ServiceSpecFixtures.restart(
                ServiceSpecFixtures.job("once", 1, 1),
                RestartCondition.ANY,
                Duration.ofSeconds(5)));
    clusterFixture.settle();
    List<Duration> tries = tries(id, TaskState.REJECTED, Duration.ofMinutes(30));
    assertTrue(tries.size() < 15, "in half an hour: " + tries);
    clusterFixture.advanceTime(RestartDelay.MAX);
    assertEquals(TaskState.COMPLETE, clusterFixture.only(clusterFixture.liveTasks(id)).desired());
  }

  @Test
  void drainedTaskPassesFailureCountToReplacement() {
    ServiceId id = service(every(Duration.ofSeconds(5)));
    clusterFixture.node("m");
    tries(id, TaskState.FAILED, Duration.ofMinutes(1));
    Task held = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.availability(held.node(), docker.swarmkit.v1.NodeSpec.Availability.DRAIN);
    clusterFixture.settle();
    Task moved = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(TaskState.RUNNING, moved.desired());
    assertEquals(held.attempt().failures(), moved.attempt().failures());
  }

  @Test
  void delayedTaskReportsTimeOfNextAttempt() {
    ServiceId id = service(every(Duration.ofSeconds(5)));
    clusterFixture.report(
        clusterFixture.only(clusterFixture.liveTasks(id)).id(), TaskState.REJECTED);
    clusterFixture.settle();
    assertEquals(
        "next try at 00:00:05 UTC", shownError(clusterFixture.only(clusterFixture.liveTasks(id))));
    tries(id, TaskState.REJECTED, Duration.ofSeconds(30));
    Task held = clusterFixture.only(clusterFixture.liveTasks(id));
    assertTrue(shownError(held).startsWith("next try at 00:0"), shownError(held));
    assertTrue(shownError(held).endsWith(" UTC, after 3 consecutive failures"), shownError(held));
    clusterFixture.advanceTime(RestartDelay.MAX);
    assertEquals("", shownError(clusterFixture.task(held.id())));
  }

  private String shownError(Task task) {
    ListTasksRequest.Filters filters =
        ListTasksRequest.Filters.newBuilder().addIdPrefixes(task.id().value()).build();
    return TaskControl.list(
            clusterFixture.snapshot(), ListTasksRequest.newBuilder().setFilters(filters).build())
        .getTasks(0)
        .getStatus()
        .getErr();
  }
}
