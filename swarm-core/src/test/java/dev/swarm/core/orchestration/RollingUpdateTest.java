package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RollingUpdateTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();
  private ServiceSpec spec = ServiceSpecFixtures.replicated("web", 3);

  @BeforeEach
  void nodes() {
    clusterFixture.node("a");
    clusterFixture.node("b");
  }

  private ServiceId running(int replicas, Consumer<UpdateConfig.Builder> update) {
    spec =
        ServiceSpecFixtures.update(
            ServiceSpecFixtures.restart(
                ServiceSpecFixtures.replicated("web", replicas),
                RestartCondition.ANY,
                Duration.ZERO),
            u -> {
              u.setParallelism(1);
              update.accept(u);
            });
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    return id;
  }

  private void update(ServiceId id, String image) {
    spec = ServiceSpecFixtures.image(spec, image);
    clusterFixture.update(id, spec);
    clusterFixture.settle();
  }

  private UpdateState state(ServiceId id) {
    return clusterFixture.service(id).updateStatus().orElseThrow().getState();
  }

  private static String image(Task task) {
    return task.template().spec().getContainer().getImage();
  }

  private List<String> images(ServiceId id) {
    return clusterFixture.liveTasks(id).stream().map(RollingUpdateTest::image).sorted().toList();
  }

  private Task made(ServiceId id, String image) {
    return clusterFixture.only(
        clusterFixture.liveTasks(id).stream().filter(t -> image(t).equals(image)).toList());
  }

  @Test
  void stopFirstPreparesNewTaskThenStopsOldThenStartsNew() {
    ServiceId id = running(1, u -> {});
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    update(id, "two");
    assertEquals(UpdateState.UPDATING, state(id));
    Task made = made(id, "two");
    assertEquals(TaskState.READY, made.desired());
    assertEquals(
        TaskState.RUNNING, clusterFixture.task(old.id()).desired(), "while the image is pulled");
    clusterFixture.report(made.id(), TaskState.READY);
    clusterFixture.settle();
    assertEquals(TaskState.SHUTDOWN, clusterFixture.task(old.id()).desired());
    assertEquals(TaskState.READY, clusterFixture.task(made.id()).desired());
    clusterFixture.report(old.id(), TaskState.SHUTDOWN);
    clusterFixture.settle();
    assertEquals(TaskState.RUNNING, clusterFixture.task(made.id()).desired());
    clusterFixture.report(made.id(), TaskState.RUNNING);
    clusterFixture.settle();
    assertEquals(UpdateState.UPDATING, state(id), "it is watched for a while");
    clusterFixture.advanceTime(Duration.ofSeconds(5));
    assertEquals(UpdateState.COMPLETED, state(id));
  }

  @Test
  void startFirstRunsNewTaskBeforeStoppingOldTask() {
    ServiceId id = running(1, u -> u.setOrder(UpdateOrder.START_FIRST));
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    update(id, "two");
    Task made = made(id, "two");
    assertEquals(TaskState.RUNNING, made.desired());
    clusterFixture.report(made.id(), TaskState.READY);
    clusterFixture.settle();
    assertEquals(TaskState.RUNNING, clusterFixture.task(old.id()).desired());
    clusterFixture.report(made.id(), TaskState.RUNNING);
    clusterFixture.settle();
    assertEquals(TaskState.SHUTDOWN, clusterFixture.task(old.id()).desired());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5})
  void updateRespectsParallelism(int parallelism) {
    ServiceId id = running(5, u -> u.setParallelism(parallelism));
    update(id, "two");
    assertEquals(
        parallelism,
        clusterFixture.liveTasks(id).stream().filter(t -> image(t).equals("two")).count());
    for (int i = 0; i < 12; i++) {
      clusterFixture.run();
      clusterFixture.advanceTime(Duration.ofSeconds(5));
    }
    assertEquals(UpdateState.COMPLETED, state(id));
    assertEquals(List.of("two", "two", "two", "two", "two"), images(id));
  }

  @Test
  void taskRescheduledAfterRevertedUpdateUsesCurrentImage() {
    ServiceId id = running(4, u -> u.setOrder(UpdateOrder.STOP_FIRST));
    List<String> first = images(id);
    for (String next : List.of("two", first.getFirst())) {
      update(id, next);
      for (int i = 0; i < 12; i++) {
        clusterFixture.run();
        clusterFixture.advanceTime(Duration.ofSeconds(5));
      }
      assertEquals(UpdateState.COMPLETED, state(id));
    }
    assertEquals(first, images(id));

    clusterFixture.state(new NodeId("b"), Node.State.DOWN);
    clusterFixture.run();

    assertEquals(first, images(id));
  }

  @Test
  void zeroParallelismUpdatesAllSlotsConcurrently() {
    ServiceId id = running(5, u -> u.setParallelism(0));
    update(id, "two");
    assertEquals(
        5, clusterFixture.liveTasks(id).stream().filter(t -> image(t).equals("two")).count());
  }

  @Test
  void updateWaitsForDelayBetweenSlots() {
    ServiceId id =
        running(
            2,
            u ->
                u.setDelay(Durations.toWire(Duration.ofSeconds(10)))
                    .setMonitor(Durations.toWire(Duration.ofMillis(1))));
    update(id, "two");
    clusterFixture.run();
    assertEquals(List.of("one", "two"), images(id));
    clusterFixture.advanceTime(Duration.ofMillis(9999));
    clusterFixture.failOver();
    clusterFixture.run();
    assertEquals(List.of("one", "two"), images(id));
    clusterFixture.advanceTime(Duration.ofMillis(1));
    clusterFixture.run();
    assertEquals(List.of("two", "two"), images(id));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void stopOrRestartWarnsIfItEndsTheTasksThatSurvivedAFailedUpdate(boolean stop) {
    ServiceId id = running(3, u -> u.setFailureAction(FailureAction.PAUSE));
    update(id, "two");
    clusterFixture.report(made(id, "two").id(), TaskState.FAILED);
    clusterFixture.run();

    String warnings =
        clusterFixture.submit(
            ServiceSpecFixtures.with(
                clusterFixture.service(id).spec(),
                stop ? StoppedServices::stop : StoppedServices::start));

    assertTrue(warnings.contains("roll it back first"), warnings);
  }

  @Test
  void taskFailurePausesUpdate() {
    ServiceId id = running(3, u -> u.setFailureAction(FailureAction.PAUSE));
    update(id, "two");
    Task made = made(id, "two");
    clusterFixture.report(made.id(), TaskState.FAILED);
    clusterFixture.run();
    assertEquals(UpdateState.PAUSED, state(id));
    assertTrue(
        clusterFixture
            .service(id)
            .updateStatus()
            .orElseThrow()
            .getMessage()
            .contains(made.id().value()));
    clusterFixture.failOver();
    clusterFixture.advanceTime(Duration.ofMinutes(10));
    assertEquals(UpdateState.PAUSED, state(id));
    assertEquals(
        3,
        clusterFixture.liveTasks(id).stream().filter(t -> t.state() == TaskState.RUNNING).count());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  void taskFailureTriggersRollbackWithAnyHistoryLimit(int limit) {
    clusterFixture.historyLimit(limit);
    ServiceId id = running(3, u -> u.setFailureAction(FailureAction.ROLLBACK));
    update(id, "two");
    clusterFixture.report(made(id, "two").id(), TaskState.REJECTED);
    clusterFixture.run();
    assertEquals(UpdateState.ROLLBACK_STARTED, state(id));
    for (int i = 0; i < 10; i++) {
      clusterFixture.run();
      clusterFixture.advanceTime(Duration.ofSeconds(5));
    }
    assertEquals(UpdateState.ROLLBACK_COMPLETED, state(id));
    assertEquals(List.of("one", "one", "one"), images(id));
    Service service = clusterFixture.service(id);
    assertEquals("one", service.spec().getTask().getContainer().getImage());
  }

  @Test
  void updateRollsBackIfTheOldTaskEndedJustBeforeIt() {
    ServiceId id = running(1, u -> u.setFailureAction(FailureAction.ROLLBACK));
    clusterFixture.report(made(id, "one").id(), TaskState.FAILED);
    update(id, "two");
    assertFailureRollsBack(id);
  }

  @Test
  void updateRollsBackIfItsFirstTaskReplacesAnEvictedOne() {
    ServiceId id = running(1, u -> u.setFailureAction(FailureAction.ROLLBACK));
    Task old = made(id, "one");
    ServiceSpec.Builder moved = ServiceSpecFixtures.image(spec, "two").toBuilder();
    moved.getTaskBuilder().getPlacementBuilder().addConstraints("node.id!=" + old.node().value());
    clusterFixture.update(id, moved.build());
    clusterFixture.carryOut(clusterFixture.reconcileKey(new SlotKey(id, old.slot())));
    clusterFixture.settle();
    assertFailureRollsBack(id);
  }

  @Test
  void updateRollsBackIfItsFirstTaskReplacesOneOnADownNode() {
    ServiceId id = running(1, u -> u.setFailureAction(FailureAction.ROLLBACK));
    clusterFixture.state(made(id, "one").node(), Node.State.DOWN);
    update(id, "two");
    assertFailureRollsBack(id);
  }

  private void assertFailureRollsBack(ServiceId id) {
    clusterFixture.report(made(id, "two").id(), TaskState.REJECTED);
    clusterFixture.run();
    assertEquals("one", clusterFixture.service(id).spec().getTask().getContainer().getImage());
  }

  @ParameterizedTest
  @CsvSource({
    "PAUSE, STOP_FIRST",
    "PAUSE, START_FIRST",
    "ROLLBACK, STOP_FIRST",
    "CONTINUE, STOP_FIRST"
  })
  void cleanExitDuringMonitorPeriodCountsAsFailure(FailureAction action, UpdateOrder order) {
    ServiceId id = running(3, u -> u.setFailureAction(action).setOrder(order));
    update(id, "two");
    Task made = made(id, "two");
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofMillis(4999));
    clusterFixture.report(made.id(), TaskState.COMPLETE);
    clusterFixture.settle();
    switch (action) {
      case PAUSE, UNRECOGNIZED -> assertEquals(UpdateState.PAUSED, state(id));
      case ROLLBACK -> assertEquals(UpdateState.ROLLBACK_STARTED, state(id));
      case CONTINUE -> assertEquals(UpdateState.UPDATING, state(id));
    }
  }

  @Test
  void monitorPeriodStartsWhenTaskIsRunning() {
    ServiceId id = running(1, u -> {});
    update(id, "two");
    Task made = made(id, "two");
    clusterFixture.advanceTime(Duration.ofMinutes(20));
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofMillis(4999));
    clusterFixture.report(made.id(), TaskState.FAILED);
    clusterFixture.settle();
    assertEquals(UpdateState.PAUSED, state(id));
  }

  @Test
  void failureAfterMonitorPeriodDoesNotPauseUpdate() {
    ServiceId id = running(2, u -> u.setDelay(Durations.toWire(Duration.ofSeconds(20))));
    update(id, "two");
    Task made = made(id, "two");
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofSeconds(5));
    clusterFixture.report(made.id(), TaskState.FAILED);
    clusterFixture.settle();
    assertEquals(UpdateState.UPDATING, state(id));
  }

  /** The new tasks keep exiting and restarting, so they never all run at the same time. */
  @ParameterizedTest
  @EnumSource(
      value = TaskState.class,
      names = {"COMPLETE", "FAILED"})
  void updateWithContinueCompletesDespiteCrashLoopingTasks(TaskState end) {
    ServiceId id =
        running(
            3,
            u ->
                u.setFailureAction(FailureAction.CONTINUE)
                    .setMonitor(Durations.toWire(Duration.ofSeconds(3))));
    update(id, "two");
    for (int second = 0; second < 1200 && state(id) == UpdateState.UPDATING; second++) {
      clusterFixture.run();
      for (Task task : clusterFixture.liveTasks(id)) {
        boolean ran = task.attempt().hasRun() && task.state() == TaskState.RUNNING;
        if (image(task).equals("two") && ran && (second + task.slot().hashCode()) % 2 == 0) {
          clusterFixture.report(task.id(), end);
        }
      }
      clusterFixture.advanceTime(Duration.ofSeconds(1));
    }
    assertEquals(UpdateState.COMPLETED, state(id));
  }

  /** Simulator seed 53835: the update's task was the newest, and the only one kept. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  void taskEndedAfterRollbackIsKeptAndNotRestarted(int limit) {
    clusterFixture.historyLimit(limit);
    spec =
        ServiceSpecFixtures.update(
            ServiceSpecFixtures.restart(
                ServiceSpecFixtures.replicated("once", 1), RestartCondition.NONE, Duration.ZERO),
            u -> u.setOrder(UpdateOrder.START_FIRST).setFailureAction(FailureAction.ROLLBACK));
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.advanceTime(Duration.ofSeconds(10));
    update(id, "two");
    clusterFixture.report(made(id, "two").id(), TaskState.REJECTED);
    clusterFixture.run();
    assertEquals(UpdateState.ROLLBACK_COMPLETED, state(id));
    clusterFixture.report(old.id(), TaskState.FAILED);
    clusterFixture.run();
    clusterFixture.failOver();
    clusterFixture.run();
    assertEquals(List.of(), images(id), "it is not to run again");
    assertTrue(clusterFixture.tasks(id).stream().anyMatch(task -> task.id().equals(old.id())));
  }

  /** Seed 51351 of the simulator. */
  @Test
  void oldTaskFailingInPausedUpdateIsReplacedEvenIfNewSpecDisablesRestarts() {
    ServiceId id = running(3, u -> u.setFailureAction(FailureAction.PAUSE));
    spec = ServiceSpecFixtures.restart(spec, RestartCondition.NONE, Duration.ZERO);
    update(id, "two");
    clusterFixture.report(made(id, "two").id(), TaskState.REJECTED);
    clusterFixture.run();
    assertEquals(UpdateState.PAUSED, state(id));
    Task ended = clusterFixture.liveTasks(id).getLast();
    clusterFixture.report(ended.id(), TaskState.FAILED);
    clusterFixture.carryOut(
        clusterFixture.reconcileKey(new SlotKey(id, ended.slot()))); // nothing else has changed
    assertEquals(List.of("one", "one", "two"), images(id));
  }

  @Test
  void revertingToEarlierSpecRerunsCompletedTask() {
    spec =
        ServiceSpecFixtures.restart(
            ServiceSpecFixtures.replicated("once", 1), RestartCondition.NONE, Duration.ZERO);
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    for (String image : List.of("two", "one")) {
      clusterFixture.report(
          clusterFixture.only(clusterFixture.liveTasks(id)).id(), TaskState.COMPLETE);
      clusterFixture.settle();
      update(id, image);
      clusterFixture.run();
      assertEquals(List.of(image), images(id));
    }
  }

  /** Seed 3615 of the simulator. */
  @Test
  void taskCompletedUnderOldSpecDoesNotCountAsReplica() {
    spec =
        ServiceSpecFixtures.restart(
            ServiceSpecFixtures.replicated("once", 3), RestartCondition.ON_FAILURE, Duration.ZERO);
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    clusterFixture.report(
        clusterFixture.only(clusterFixture.liveTasks(id, 1)).id(), TaskState.COMPLETE);
    clusterFixture.report(
        clusterFixture.only(clusterFixture.liveTasks(id, 2)).id(), TaskState.COMPLETE);
    clusterFixture.settle();
    spec = ServiceSpecFixtures.replicas(spec, 2);
    clusterFixture.update(id, spec);
    clusterFixture.run();
    assertEquals(1, clusterFixture.liveTasks(id).size(), "one of the two is done");
    update(id, "two");
    for (int i = 0; i < 4; i++) {
      clusterFixture.run();
      clusterFixture.advanceTime(Duration.ofSeconds(5));
    }
    assertEquals(List.of("two", "two"), images(id), "there are two to do under the new one");
    assertEquals(UpdateState.COMPLETED, state(id));
  }

  @ParameterizedTest
  @EnumSource(
      value = RestartCondition.class,
      names = {"NONE", "ON_FAILURE"})
  void oneShotTaskCompletingDuringMonitorPeriodIsNotAFailure(RestartCondition condition) {
    spec =
        ServiceSpecFixtures.restart(
            ServiceSpecFixtures.replicated("once", 2), condition, Duration.ZERO);
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    update(id, "two");
    for (int i = 0; i < 4; i++) {
      clusterFixture.run();
      clusterFixture.liveTasks(id).stream()
          .filter(task -> image(task).equals("two"))
          .forEach(task -> clusterFixture.report(task.id(), TaskState.COMPLETE));
      clusterFixture.settle();
    }
    clusterFixture.advanceTime(Duration.ofSeconds(5));
    assertEquals(UpdateState.COMPLETED, state(id));
    assertEquals(List.of(), images(id), "both have done their work");
  }

  @Test
  void taskFailureDuringRollbackPausesRollback() {
    ServiceId id =
        running(
            2, u -> u.setFailureAction(FailureAction.ROLLBACK).setOrder(UpdateOrder.STOP_FIRST));
    ServiceSpec first = spec;
    update(id, "two");
    Task made = made(id, "two");
    clusterFixture.run();
    clusterFixture.report(made.id(), TaskState.FAILED);
    clusterFixture.settle();
    assertEquals(UpdateState.ROLLBACK_STARTED, state(id));
    assertEquals(first, clusterFixture.service(id).spec());
    for (Task task : clusterFixture.liveTasks(id)) {
      if (image(task).equals("one") && task.state() != TaskState.RUNNING) {
        clusterFixture.report(task.id(), TaskState.FAILED);
      }
    }
    clusterFixture.settle();
    assertEquals(UpdateState.ROLLBACK_PAUSED, state(id));
  }

  @Test
  void updateMovesToTheNextReplicaBeforeRetryingAFailedReplica() {
    ServiceId id =
        running(
            5,
            u ->
                u.setParallelism(1)
                    .setMaxFailureRatio(0.25f)
                    .setFailureAction(FailureAction.PAUSE));
    update(id, "two");
    Task first = made(id, "two");
    clusterFixture.report(first.id(), TaskState.REJECTED);
    clusterFixture.settle();
    assertEquals(UpdateState.UPDATING, state(id), "one of five is tolerated");
    clusterFixture.advanceTime(Duration.ofSeconds(10));
    clusterFixture.settle();
    Task second = made(id, "two");
    assertNotEquals(first.slot(), second.slot());
    clusterFixture.report(second.id(), TaskState.REJECTED);
    clusterFixture.settle();
    assertEquals(UpdateState.PAUSED, state(id), "two of five are not");
    assertEquals(
        5,
        clusterFixture.liveTasks(id).stream().filter(t -> image(t).equals("one")).count(),
        "what could not be prepared replaces nothing");
  }

  @Test
  void failuresBelowMaxFailureRatioDoNotPauseUpdate() {
    ServiceId id =
        running(4, u -> u.setMaxFailureRatio(0.3f).setFailureAction(FailureAction.PAUSE));
    update(id, "two");
    clusterFixture.report(made(id, "two").id(), TaskState.FAILED);
    clusterFixture.settle();
    assertEquals(UpdateState.UPDATING, state(id));
    for (int i = 0; i < 10; i++) {
      clusterFixture.run();
      clusterFixture.advanceTime(Duration.ofSeconds(5));
    }
    assertEquals(List.of("two", "two", "two", "two"), images(id));
  }

  @Test
  void failureActionContinueKeepsUpdatingAfterFailure() {
    ServiceId id = running(2, u -> u.setFailureAction(FailureAction.CONTINUE));
    update(id, "two");
    clusterFixture.report(made(id, "two").id(), TaskState.FAILED);
    clusterFixture.settle();
    assertEquals(UpdateState.UPDATING, state(id));
  }

  @ParameterizedTest
  @EnumSource(
      value = UpdateOrder.class,
      names = {"STOP_FIRST", "START_FIRST"})
  void updateDuringUpdateEndsWithOneTaskPerSlot(UpdateOrder order) {
    ServiceId id = running(2, u -> u.setOrder(order).setParallelism(0));
    update(id, "two");
    update(id, "three");
    for (int slot = 1; slot <= 2; slot++) {
      assertTrue(
          clusterFixture.liveTasks(id, slot).size() <= 2, "the middle one is not wanted any more");
      assertTrue(
          clusterFixture.liveTasks(id, slot).stream().noneMatch(t -> image(t).equals("two")));
    }
    for (int i = 0; i < 5; i++) {
      clusterFixture.run();
      clusterFixture.advanceTime(Duration.ofSeconds(5));
    }
    assertEquals(List.of("three", "three"), images(id));
    assertEquals(UpdateState.COMPLETED, state(id));
  }

  @Test
  void supersededUnscheduledTaskIsShutDownImmediately() {
    spec =
        ServiceSpecFixtures.update(
            ServiceSpecFixtures.replicated("web", 1), u -> u.setOrder(UpdateOrder.START_FIRST));
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    ServiceSpec first = spec;
    spec = ServiceSpecFixtures.cpus(spec, 100);
    update(id, "two");
    Task unplaced = clusterFixture.liveTasks(id).getLast();
    assertEquals(TaskState.PENDING, unplaced.state());
    spec = first;
    update(id, "three");
    assertEquals(TaskState.SHUTDOWN, clusterFixture.task(unplaced.id()).desired());
    assertEquals(TaskState.SHUTDOWN, clusterFixture.task(unplaced.id()).state());
  }

  @Test
  void revertingSpecDuringUpdateKeepsOldTasks() {
    ServiceId id = running(2, u -> u.setParallelism(0));
    List<Task> old = clusterFixture.liveTasks(id);
    update(id, "two");
    update(id, "one");
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofSeconds(5));
    assertEquals(
        old.stream().map(Task::id).toList(),
        clusterFixture.liveTasks(id).stream().map(Task::id).toList());
    assertEquals(UpdateState.COMPLETED, state(id));
  }

  @Test
  void updateCompletesIfSwitchedToStartFirstMidway() {
    ServiceId id = running(1, u -> {});
    update(id, "two");
    spec = ServiceSpecFixtures.update(spec, u -> u.setOrder(UpdateOrder.START_FIRST));
    clusterFixture.update(id, spec);
    for (int i = 0; i < 3; i++) {
      clusterFixture.run();
      clusterFixture.advanceTime(Duration.ofSeconds(5));
    }
    assertEquals(List.of("two"), images(id));
    assertEquals(UpdateState.COMPLETED, state(id));
  }

  @Test
  void updateCombinedWithScaleUpCompletes() {
    ServiceId id = running(2, u -> {});
    spec = ServiceSpecFixtures.replicas(spec, 4);
    update(id, "two");
    for (int i = 0; i < 8; i++) {
      clusterFixture.run();
      clusterFixture.advanceTime(Duration.ofSeconds(5));
    }
    assertEquals(List.of("two", "two", "two", "two"), images(id));
    assertEquals(UpdateState.COMPLETED, state(id));
  }

  @Test
  void oldTaskStopsFirstIfNodeLacksCapacityForBoth() {
    ClusterFixture small = new ClusterFixture();
    small.node("n", 2, s -> s);
    ServiceSpec wide = ServiceSpecFixtures.cpus(ServiceSpecFixtures.replicated("web", 1), 2);
    ServiceId id = small.service(wide);
    small.run();
    small.update(id, ServiceSpecFixtures.image(wide, "two"));
    small.run();
    assertEquals("two", image(small.only(small.liveTasks(id))));
    assertEquals(TaskState.RUNNING, small.only(small.liveTasks(id)).state());
  }

  @Test
  void placementChangeAloneRestartsNoTasks() {
    ServiceId id = running(2, u -> {});
    List<Task> before = clusterFixture.liveTasks(id);
    spec = ServiceSpecFixtures.constraint(spec, "node.hostname!=nowhere");
    clusterFixture.update(id, spec);
    clusterFixture.run();
    assertEquals(
        before.stream().map(Task::id).toList(),
        clusterFixture.liveTasks(id).stream().map(Task::id).toList());
  }

  @Test
  void failedTaskIsPrunedFromHistoryAfterUpdateCompletes() {
    clusterFixture.historyLimit(1);
    ServiceId id = running(2, u -> u.setFailureAction(FailureAction.CONTINUE));
    update(id, "two");
    clusterFixture.report(made(id, "two").id(), TaskState.REJECTED);
    for (int i = 0; i < 10; i++) {
      clusterFixture.run();
      clusterFixture.advanceTime(Duration.ofSeconds(5));
    }
    assertEquals(UpdateState.COMPLETED, state(id));
    assertEquals(2, clusterFixture.tasks(id).size());
  }
}
