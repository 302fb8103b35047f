package dev.swarm.core.orchestration;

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
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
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
class TaskOverlapPreventionTest {
  private static final Duration SHUTDOWN = Duration.ofSeconds(90);
  private static final ServiceSpec WEB =
      ServiceSpecFixtures.stopGrace(ServiceSpecFixtures.replicated("web", 1), SHUTDOWN);

  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final NodeId a = clusterFixture.makeDockerEngineNode(clusterFixture.node("a"));

  /** Ways in which a slot gets a new task while its old task still runs. */
  enum Trigger {
    UPDATE,
    DRAIN_AND_BACK,
    SCALE_DOWN_AND_UP,
    NODE_RETURNS_AFTER_ITS_FENCE
  }

  /** Tasks that an agent would run now or may still be running. */
  private List<TaskId> active(ServiceId id) {
    return clusterFixture.tasks(id).stream()
        .filter(task -> task.occupiesNode() && task.desired() != TaskState.READY)
        .map(Task::id)
        .toList();
  }

  private void beginUpdate(ServiceId id, ServiceSpec spec) {
    clusterFixture.update(id, spec);
    clusterFixture.settle();
    clusterFixture.report(clusterFixture.liveTasks(id).getLast().id(), TaskState.READY);
    clusterFixture.settle();
  }

  private void pull(Trigger trigger, ServiceId id, ServiceSpec spec) {
    switch (trigger) {
      case UPDATE -> beginUpdate(id, ServiceSpecFixtures.image(spec, "two"));
      case DRAIN_AND_BACK -> {
        clusterFixture.availability(a, Availability.DRAIN);
        clusterFixture.settle();
        clusterFixture.availability(a, Availability.ACTIVE);
      }
      case SCALE_DOWN_AND_UP -> {
        clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 0));
        clusterFixture.settle();
        clusterFixture.update(id, spec);
      }
      case NODE_RETURNS_AFTER_ITS_FENCE -> {
        clusterFixture.state(a, Node.State.DOWN);
        clusterFixture.settle();
        clusterFixture.advanceTime(Duration.ofMinutes(10));
        clusterFixture.state(a, Node.State.READY);
      }
    }
    clusterFixture.settle();
  }

  private void assertNoOverlap(Trigger trigger, ServiceSpec base) {
    ServiceSpec spec =
        trigger == Trigger.NODE_RETURNS_AFTER_ITS_FENCE
            ? ServiceSpecFixtures.label(base, OnDisconnect.LABEL, "stop=10s")
            : base;
    ServiceId id = clusterFixture.running(spec);
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    pull(trigger, id, spec);
    assertFalse(clusterFixture.task(old.id()).isRunnable());
    for (Duration wait : List.of(Duration.ZERO, SHUTDOWN, Duration.ofHours(2))) {
      clusterFixture.advanceTime(wait);
      assertEquals(List.of(old.id()), active(id));
      clusterFixture.failOver();
    }
    clusterFixture.settle();
    clusterFixture.report(old.id(), TaskState.SHUTDOWN);
    clusterFixture.settle();
    assertEquals(List.of(clusterFixture.only(clusterFixture.liveTasks(id)).id()), active(id));
  }

  @ParameterizedTest
  @EnumSource
  void statelessReplicaStartsOnlyAfterTheOldOneStopped(Trigger trigger) {
    assertNoOverlap(trigger, WEB);
  }

  @ParameterizedTest
  @EnumSource
  void replicaWithAVolumeStartsOnlyAfterTheOldOneStopped(Trigger trigger) {
    clusterFixture.rescheduleAfter("5m");
    assertNoOverlap(trigger, ServiceSpecFixtures.volume(WEB, "data"));
  }

  @ParameterizedTest
  @EnumSource(names = "SCALE_DOWN_AND_UP", mode = EnumSource.Mode.EXCLUDE)
  void globalTaskStartsOnlyAfterTheOldOneStopped(Trigger trigger) {
    assertNoOverlap(trigger, ServiceSpecFixtures.global("agent"));
  }

  @Test
  void otherSlotsMayUseTheNodeOfAStoppingTask() {
    ServiceId id = clusterFixture.running(WEB);
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.update(id, ServiceSpecFixtures.replicas(WEB, 0));
    clusterFixture.settle();
    clusterFixture.update(id, ServiceSpecFixtures.replicas(WEB, 2));
    clusterFixture.settle();
    assertEquals(a, clusterFixture.only(clusterFixture.liveTasks(id, 2)).node());
    assertEquals(
        "waiting for the previous task " + old.id() + " to stop on node a",
        clusterFixture.only(clusterFixture.liveTasks(id, 1)).status().err());
    NodeId b = clusterFixture.node("b");
    clusterFixture.settle();
    assertEquals(b, clusterFixture.only(clusterFixture.liveTasks(id, 1)).node());
  }

  @Test
  void replacementWaitsForNextUpdateIfDockerCannotStopTheOldTask() {
    clusterFixture.historyLimit(1);
    ServiceId id = clusterFixture.running(WEB);
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    beginUpdate(id, ServiceSpecFixtures.image(WEB, "two"));
    String error =
        "cannot stop container: web.1: tried to kill container, but did not receive an exit event";
    clusterFixture.apply(
        Change.AdvanceTask.report(
            old.id(),
            TaskStatus.of(TaskState.FAILED, clusterFixture.now(), "started").withErr(error)));
    clusterFixture.advanceTime(Duration.ofHours(1));
    assertEquals(List.of(), active(id));
    String shown =
        clusterFixture
            .apiTask(clusterFixture.only(clusterFixture.liveTasks(id)).id())
            .getStatus()
            .getErr();
    assertTrue(
        shown.endsWith("restart the service: run 'swarm service update --force web'"), shown);
    clusterFixture.update(
        id,
        ServiceSpecFixtures.with(
            ServiceSpecFixtures.image(WEB, "two"), s -> s.getTaskBuilder().setForceUpdate(1)));
    clusterFixture.run();
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.tasks(id)).state());
  }

  @Test
  void healthCheckOutputIsNotMistakenForAFailedStop() {
    ServiceId id = clusterFixture.running(WEB);
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    String error =
        "dockerexec: unhealthy container: the last health check failed: cannot stop container";
    clusterFixture.apply(
        Change.AdvanceTask.report(
            old.id(),
            TaskStatus.of(TaskState.FAILED, clusterFixture.now(), "started").withErr(error)));
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofHours(1));
    clusterFixture.run();
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.liveTasks(id)).state());
  }

  @ParameterizedTest
  @CsvSource({"10,60", "90,120"})
  void sharedStorageReplacementWaitsForStopGraceOfDrainedTask(int grace, int seconds) {
    ServiceId id =
        clusterFixture.running(
            ServiceSpecFixtures.stopGrace(
                ServiceSpecFixtures.bind(WEB, "/nfs"), Duration.ofSeconds(grace)));
    clusterFixture.node("b");
    clusterFixture.availability(a, Availability.DRAIN);
    clusterFixture.settle();
    clusterFixture.advanceTime(Duration.ofSeconds(seconds).minusMillis(1));
    assertEquals(TaskState.READY, clusterFixture.only(clusterFixture.liveTasks(id)).desired());
    clusterFixture.advanceTime(Duration.ofMillis(1));
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.liveTasks(id)).desired());
  }

  @Test
  void taskWithBindMountIsReplacedAfterADelayIfItsNodeFailsWhileDraining() {
    ServiceId id = clusterFixture.running(ServiceSpecFixtures.bind(WEB, "/nfs"));
    clusterFixture.node("b");
    clusterFixture.availability(a, Availability.DRAIN);
    clusterFixture.settle();
    clusterFixture.advanceTime(Duration.ofSeconds(1));
    clusterFixture.state(a, Node.State.DOWN);
    clusterFixture.advanceTime(RescheduleDelay.SHARED_STORAGE.minusMillis(1));
    assertEquals(TaskState.READY, clusterFixture.only(clusterFixture.liveTasks(id)).desired());
    clusterFixture.advanceTime(Duration.ofMillis(1));
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.liveTasks(id)).desired());
  }
}
