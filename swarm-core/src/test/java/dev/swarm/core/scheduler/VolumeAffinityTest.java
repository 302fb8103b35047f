package dev.swarm.core.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.spec.RescheduleDelay;
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a replacement task returns to the node that last held its slot's node-local volume.
 */
class VolumeAffinityTest {
  private static final ServiceSpec DB = Specs.volume(Specs.replicated("db", 1), "pgdata");

  private final Stage stage = new Stage();
  private final NodeId home = stage.node("home");

  /** Runs the service on a node that is busier than the one that joins afterwards. */
  private ServiceId start(ServiceSpec spec) {
    stage.running(Specs.replicated("other", 3));
    ServiceId id = stage.running(spec);
    stage.node("empty");
    return id;
  }

  private Task current(ServiceId id) {
    return stage.only(stage.wanted(id));
  }

  private void crash(ServiceId id) {
    stage.report(current(id).id(), TaskState.FAILED);
    stage.settle();
  }

  @ParameterizedTest
  @CsvSource({"6,0", "6,1", "6,5", "5,0", "5,1", "5,5"})
  void crashLoopingTaskStaysOnVolumeNodeWithAnyHistoryLimit(int level, int limit) {
    stage.cluster(level, limit);
    ServiceId id = start(DB);
    for (int i = 0; i < 8; i++) {
      crash(id);
      stage.failOver();
      stage.report(current(id).id(), TaskState.REJECTED); // the next task gets its node later
      stage.settle();
      stage.pass(RestartDelay.MAX);
      stage.run();
      assertEquals(home, current(id).node());
    }
    assertEquals(Math.max(1, limit), stage.tasks(id).size());
    assertEquals(level < FeatureLevel.SAFE_FAILOVER, stage.snapshot().volumeNodes().isEmpty());
    assertFalse(stage.shown(current(id).id()).getReason().contains("stayed behind"));
  }

  @Test
  void volumeLocationSurvivesScaleToZeroUntilServiceIsRemoved() {
    ServiceId id = start(DB);
    stage.update(id, Specs.replicas(DB, 0));
    stage.run();
    stage.failOver();
    stage.update(id, DB);
    stage.run();
    assertEquals(home, current(id).node());
    stage.apply(new Change.RemoveService(id));
    stage.run();
    assertTrue(stage.snapshot().volumeNodes().isEmpty());
  }

  @Test
  void volumeOfTaskFromOlderFeatureLevelIsRecordedOnStop() {
    stage.cluster(FeatureLevel.INVITATIONS, 0);
    ServiceId id = start(DB);
    stage.cluster(FeatureLevel.SAFE_FAILOVER, 0);
    stage.update(id, Specs.replicas(DB, 0));
    stage.run();
    stage.update(id, DB);
    stage.run();
    assertEquals(home, current(id).node());
  }

  @Test
  void updateStaysOnTheVolumeAlthoughTheOldTaskHoldsTheHostPort() {
    ServiceSpec spec = Specs.port(DB, 5432);
    ServiceId id = start(spec);
    stage.update(id, Specs.image(spec, "two"));
    stage.run();
    assertEquals("two", current(id).template().spec().getContainer().getImage());
    assertEquals(home, current(id).node());
  }

  @ParameterizedTest
  @EnumSource(names = {"UNKNOWN", "DISCONNECTED"})
  void updateWaitsForAVolumeNodeThatHasNotRegisteredYet(Node.State state) {
    ServiceId id = start(DB);
    stage.state(home, state);
    stage.update(id, Specs.image(DB, "two"));
    stage.settle();
    stage.pass(Duration.ofSeconds(50));
    assertEquals(
        "waiting for node home, which has volume pgdata",
        stage.wanted(id).getLast().status().err());
    stage.state(home, Node.State.READY);
    stage.run();
    assertEquals(home, current(id).node());
    assertEquals(TaskState.RUNNING, current(id).state());
  }

  @Test
  void taskThatEndedWithItsNodeWaitsForTheRescheduleDelay() {
    ServiceId id = start(DB);
    stage.state(home, Node.State.DISCONNECTED);
    crash(id);
    stage.pass(Duration.ofMinutes(1));
    stage.state(home, Node.State.DOWN);
    stage.pass(RescheduleDelay.LOCAL_VOLUME.minusMillis(1));
    assertTrue(current(id).isUnscheduled());
    stage.pass(Duration.ofMillis(1));
    assertEquals(new NodeId("empty"), current(id).node());
  }

  @Test
  void drainedTaskReportsAbandonedVolumeAndStaysOnNewNode() {
    ServiceId id = start(DB);
    stage.availability(home, Availability.DRAIN);
    stage.run();
    stage.failOver();
    assertEquals(
        "replaces a task: node drained: home; volume pgdata stayed behind on node home",
        stage.shown(current(id).id()).getReason());
    stage.availability(home, Availability.ACTIVE);
    crash(id);
    assertEquals(new NodeId("empty"), current(id).node());
  }

  @Test
  void taskRescheduledFromADownNodeSaysThatTheVolumeStayedBehind() {
    ServiceId id = start(DB);
    stage.state(home, Node.State.DOWN);
    stage.pass(RescheduleDelay.LOCAL_VOLUME);
    String reason = stage.shown(current(id).id()).getReason();
    assertTrue(reason.endsWith("; volume pgdata stayed behind on node home"), reason);
  }
}
