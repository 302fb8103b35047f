package dev.swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.spec.OnDisconnect;
import dev.swarm.core.spec.RescheduleDelay;
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that two tasks of one slot never overlap on one node, however slowly the old task stops.
 */
class HandoverTest {
  private static final Duration SHUTDOWN = Duration.ofSeconds(90);
  private static final ServiceSpec WEB = Specs.stopGrace(Specs.replicated("web", 1), SHUTDOWN);

  private final Stage stage = new Stage();
  private final NodeId a = stage.stock(stage.node("a"));

  /** Ways in which a slot gets a new task while its old task still runs. */
  enum Trigger {
    UPDATE,
    DRAIN_AND_BACK,
    SCALE_DOWN_AND_UP,
    NODE_RETURNS_AFTER_ITS_FENCE
  }

  /** Tasks that an agent would run now or may still be running. */
  private List<TaskId> active(ServiceId id) {
    return stage.tasks(id).stream()
        .filter(task -> task.occupiesNode() && task.desired() != TaskState.READY)
        .map(Task::id)
        .toList();
  }

  private void beginUpdate(ServiceId id, ServiceSpec spec) {
    stage.update(id, spec);
    stage.settle();
    stage.report(stage.wanted(id).getLast().id(), TaskState.READY);
    stage.settle();
  }

  private void pull(Trigger trigger, ServiceId id, ServiceSpec spec) {
    switch (trigger) {
      case UPDATE -> beginUpdate(id, Specs.image(spec, "two"));
      case DRAIN_AND_BACK -> {
        stage.availability(a, Availability.DRAIN);
        stage.settle();
        stage.availability(a, Availability.ACTIVE);
      }
      case SCALE_DOWN_AND_UP -> {
        stage.update(id, Specs.replicas(spec, 0));
        stage.settle();
        stage.update(id, spec);
      }
      case NODE_RETURNS_AFTER_ITS_FENCE -> {
        stage.state(a, Node.State.DOWN);
        stage.settle();
        stage.pass(Duration.ofMinutes(10));
        stage.state(a, Node.State.READY);
      }
    }
    stage.settle();
  }

  private void assertNoOverlap(Trigger trigger, ServiceSpec base) {
    ServiceSpec spec =
        trigger == Trigger.NODE_RETURNS_AFTER_ITS_FENCE
            ? Specs.label(base, OnDisconnect.LABEL, "stop=10s")
            : base;
    ServiceId id = stage.running(spec);
    Task old = stage.only(stage.wanted(id));
    pull(trigger, id, spec);
    assertFalse(stage.task(old.id()).isRunnable());
    for (Duration wait : List.of(Duration.ZERO, SHUTDOWN, Duration.ofHours(2))) {
      stage.pass(wait);
      assertEquals(List.of(old.id()), active(id));
      stage.failOver();
    }
    stage.settle();
    stage.report(old.id(), TaskState.SHUTDOWN);
    stage.settle();
    assertEquals(List.of(stage.only(stage.wanted(id)).id()), active(id));
  }

  @ParameterizedTest
  @EnumSource
  void statelessReplicaStartsOnlyAfterTheOldOneStopped(Trigger trigger) {
    assertNoOverlap(trigger, WEB);
  }

  @ParameterizedTest
  @EnumSource
  void replicaWithAVolumeStartsOnlyAfterTheOldOneStopped(Trigger trigger) {
    assertNoOverlap(trigger, Specs.volume(WEB, "data"));
  }

  @ParameterizedTest
  @EnumSource(names = "SCALE_DOWN_AND_UP", mode = EnumSource.Mode.EXCLUDE)
  void globalTaskStartsOnlyAfterTheOldOneStopped(Trigger trigger) {
    assertNoOverlap(trigger, Specs.global("agent"));
  }

  @Test
  void otherSlotsMayUseTheNodeOfAStoppingTask() {
    ServiceId id = stage.running(WEB);
    Task old = stage.only(stage.wanted(id));
    stage.update(id, Specs.replicas(WEB, 0));
    stage.settle();
    stage.update(id, Specs.replicas(WEB, 2));
    stage.settle();
    assertEquals(a, stage.only(stage.wanted(id, 2)).node());
    assertEquals(
        "waiting for the previous task " + old.id() + " to stop on node a",
        stage.only(stage.wanted(id, 1)).status().err());
    NodeId b = stage.node("b");
    stage.settle();
    assertEquals(b, stage.only(stage.wanted(id, 1)).node());
  }

  @Test
  void failedStopOnDockerEngineBlocksTheNodeUntilTheNextUpdate() {
    stage.historyLimit(1);
    ServiceId id = stage.running(WEB);
    Task old = stage.only(stage.wanted(id));
    beginUpdate(id, Specs.image(WEB, "two"));
    String error =
        "cannot stop container: web.1: tried to kill container, but did not receive an exit event";
    stage.apply(
        Change.AdvanceTask.report(
            old.id(), TaskStatus.of(TaskState.FAILED, stage.now(), "started").withErr(error)));
    stage.pass(Duration.ofHours(1));
    assertEquals(List.of(), active(id));
    String shown = stage.shown(stage.only(stage.wanted(id)).id()).getStatus().getErr();
    assertTrue(shown.endsWith("then run 'swarm service update --force web'"), shown);
    stage.update(
        id, Specs.with(Specs.image(WEB, "two"), s -> s.getTaskBuilder().setForceUpdate(1)));
    stage.run();
    assertEquals(TaskState.RUNNING, stage.only(stage.tasks(id)).state());
  }

  @ParameterizedTest
  @CsvSource({"10,60", "90,120"})
  void sharedStorageReplacementWaitsForStopGraceOfDrainedTask(int grace, int seconds) {
    ServiceId id =
        stage.running(Specs.stopGrace(Specs.bind(WEB, "/nfs"), Duration.ofSeconds(grace)));
    stage.node("b");
    stage.availability(a, Availability.DRAIN);
    stage.settle();
    stage.pass(Duration.ofSeconds(seconds).minusMillis(1));
    assertEquals(TaskState.READY, stage.only(stage.wanted(id)).desired());
    stage.pass(Duration.ofMillis(1));
    assertEquals(TaskState.RUNNING, stage.only(stage.wanted(id)).desired());
  }

  @Test
  void writerOfSharedStorageWaitsIfTheNodeFailsDuringTheShutdown() {
    ServiceId id = stage.running(Specs.bind(WEB, "/nfs"));
    stage.node("b");
    stage.availability(a, Availability.DRAIN);
    stage.settle();
    stage.pass(Duration.ofSeconds(1));
    stage.state(a, Node.State.DOWN);
    stage.pass(RescheduleDelay.SHARED_STORAGE.minusMillis(1));
    assertEquals(TaskState.READY, stage.only(stage.wanted(id)).desired());
    stage.pass(Duration.ofMillis(1));
    assertEquals(TaskState.RUNNING, stage.only(stage.wanted(id)).desired());
  }
}
