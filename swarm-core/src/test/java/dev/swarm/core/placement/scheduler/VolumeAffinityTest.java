package dev.swarm.core.placement.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeAffinityTest {
  private static final ServiceSpec DB =
      ServiceSpecFixtures.volume(ServiceSpecFixtures.replicated("db", 1), "pgdata");

  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final NodeId home = clusterFixture.node("home");

  /** Runs the service on a node that is busier than the one that joins afterwards. */
  private ServiceId start(ServiceSpec spec) {
    clusterFixture.running(ServiceSpecFixtures.replicated("other", 3));
    ServiceId id = clusterFixture.running(spec);
    clusterFixture.node("empty");
    return id;
  }

  private Task current(ServiceId id) {
    return clusterFixture.only(clusterFixture.liveTasks(id));
  }

  private void crash(ServiceId id) {
    clusterFixture.report(current(id).id(), TaskState.FAILED);
    clusterFixture.settle();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  void crashLoopingTaskStaysOnVolumeNodeWithAnyHistoryLimit(int limit) {
    clusterFixture.cluster(FeatureLevel.MINIMUM, limit);
    ServiceId id = start(DB);
    for (int i = 0; i < 8; i++) {
      crash(id);
      clusterFixture.failOver();
      clusterFixture.report(
          current(id).id(), TaskState.REJECTED); // the next task gets its node later
      clusterFixture.settle();
      clusterFixture.advanceTime(RestartDelay.MAX);
      clusterFixture.run();
      assertEquals(home, current(id).node());
    }
    assertEquals(Math.max(1, limit), clusterFixture.tasks(id).size());
    assertFalse(clusterFixture.apiTask(current(id).id()).getReason().contains("stayed behind"));
  }

  @Test
  void replicaStartedBeforeUpgradeReturnsToVolumeNodeAfterScaleToZero() {
    clusterFixture.cluster(5, 0);
    ServiceId id = start(DB);
    clusterFixture.cluster(FeatureLevel.MINIMUM, 0);
    clusterFixture.update(id, ServiceSpecFixtures.replicas(DB, 0));
    clusterFixture.run();
    clusterFixture.update(id, DB);
    clusterFixture.run();
    assertEquals(home, current(id).node());
  }

  @Test
  void updatedTaskStaysOnVolumeNodeAlthoughOldTaskHoldsHostPort() {
    ServiceSpec spec = ServiceSpecFixtures.port(DB, 5432);
    ServiceId id = start(spec);
    clusterFixture.update(id, ServiceSpecFixtures.image(spec, "two"));
    clusterFixture.run();
    assertEquals("two", current(id).template().spec().getContainer().getImage());
    assertEquals(home, current(id).node());
  }

  @ParameterizedTest
  @EnumSource(names = {"UNKNOWN", "DISCONNECTED"})
  void updateWaitsForAVolumeNodeThatHasNotRegisteredYet(Node.State state) {
    ServiceId id = start(DB);
    clusterFixture.state(home, state);
    clusterFixture.update(id, ServiceSpecFixtures.image(DB, "two"));
    clusterFixture.settle();
    clusterFixture.advanceTime(Duration.ofSeconds(50));
    assertEquals(
        "waiting for node home, which has volume pgdata but is not ready: make the node available,"
            + " or run 'swarm node drain --allow-pending --leave-volumes home' to start without the"
            + " data, for every service on that node",
        clusterFixture.liveTasks(id).getLast().status().err());
    clusterFixture.state(home, Node.State.READY);
    clusterFixture.run();
    assertEquals(home, current(id).node());
    assertEquals(TaskState.RUNNING, current(id).state());
  }

  @Test
  void replacementWaitsForDownVolumeNodeUntilRescheduleDelayEnds() {
    clusterFixture.rescheduleAfter("5m");
    ServiceId id = start(DB);
    clusterFixture.state(home, Node.State.DISCONNECTED);
    crash(id);
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    clusterFixture.state(home, Node.State.DOWN);
    clusterFixture.advanceTime(Duration.ofMinutes(5).minusMillis(1));
    assertTrue(current(id).isUnscheduled());
    clusterFixture.advanceTime(Duration.ofMillis(1));
    assertEquals(new NodeId("empty"), current(id).node());
  }

  @Test
  void drainedTaskReportsAbandonedVolumeAndStaysOnNewNode() {
    ServiceId id = start(DB);
    clusterFixture.drainWithoutData(home);
    clusterFixture.run();
    clusterFixture.failOver();
    assertEquals(
        "replaces a task: drain deadline passed: home; volume pgdata stayed behind on node home",
        clusterFixture.apiTask(current(id).id()).getReason());
    clusterFixture.availability(home, Availability.ACTIVE);
    crash(id);
    assertEquals(new NodeId("empty"), current(id).node());
  }

  @Test
  void taskRescheduledFromDownNodeReportsAbandonedVolume() {
    clusterFixture.rescheduleAfter("5m");
    ServiceId id = start(DB);
    clusterFixture.state(home, Node.State.DOWN);
    clusterFixture.advanceTime(Duration.ofMinutes(5));
    clusterFixture.run();
    String reason = clusterFixture.apiTask(current(id).id()).getReason();
    assertTrue(reason.endsWith("; volume pgdata stayed behind on node home"), reason);
  }
}
