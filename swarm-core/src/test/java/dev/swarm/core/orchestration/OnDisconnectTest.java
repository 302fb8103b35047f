package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests at-most-one tasks ({@code --on-disconnect}): a replacement starts only after the old task
 * has stopped.
 */
class OnDisconnectTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration ENDED = Duration.ofSeconds(30 + 10).plus(OnDisconnect.MARGIN);

  private final ClusterFixture clusterFixture = new ClusterFixture();

  @BeforeEach
  void twoNodes() {
    clusterFixture.node("a");
    clusterFixture.node("b");
  }

  private ServiceId atMostOneService() {
    ServiceSpec.Builder spec = ServiceSpecFixtures.replicated("alone", 1).toBuilder();
    spec.getAnnotationsBuilder().putLabels(OnDisconnect.LABEL, "stop=30s");
    ServiceId id = clusterFixture.service(spec.build());
    clusterFixture.run();
    return id;
  }

  @Test
  void replacementWaitsUntilTaskOnDownNodeMustHaveStopped() {
    ServiceId id = atMostOneService();
    Task lost = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.state(lost.node(), Node.State.DOWN);
    clusterFixture.advanceTime(LIMIT);
    Task next = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(TaskState.READY, next.desired());
    clusterFixture.advanceTime(ENDED.minus(LIMIT).minusMillis(1));
    clusterFixture.failOver();
    clusterFixture.settle();
    assertEquals(TaskState.READY, clusterFixture.task(next.id()).desired());
    clusterFixture.advanceTime(Duration.ofMillis(1));
    assertEquals(TaskState.RUNNING, clusterFixture.task(next.id()).desired());
  }

  @Test
  void taskOnDownNodeIsNotOrphanedBeforeItMustHaveStopped() {
    ServiceId id =
        clusterFixture.running(
            ServiceSpecFixtures.label(
                ServiceSpecFixtures.replicated("alone", 1), OnDisconnect.LABEL, "stop=24h"));
    Task lost = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.state(lost.node(), Node.State.DOWN);
    clusterFixture.advanceTime(NodeReconciler.ORPHANED_AFTER);
    Task next = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(TaskState.READY, clusterFixture.task(next.id()).desired());
    clusterFixture.advanceTime(Duration.ofSeconds(10).plus(OnDisconnect.MARGIN));
    assertEquals(TaskState.RUNNING, clusterFixture.task(next.id()).desired());
    assertTrue(
        clusterFixture.tasks(id).stream()
            .noneMatch(task -> task.id().equals(lost.id()) && !task.state().isTerminal()));
  }

  @Test
  void replacementWaitsIndefinitelyForDrainedTaskToStop() {
    ServiceId id = atMostOneService();
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.availability(old.node(), Availability.DRAIN);
    clusterFixture.settle();
    Task next = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.advanceTime(Duration.ofHours(1));
    assertEquals(TaskState.READY, clusterFixture.task(next.id()).desired());
    clusterFixture.report(old.id(), TaskState.SHUTDOWN);
    clusterFixture.settle();
    assertEquals(TaskState.RUNNING, clusterFixture.task(next.id()).desired());
  }

  @Test
  void replacementStillWaitsForTaskOnDownNodeAfterAServiceUpdate() {
    ServiceId id = atMostOneService();
    Task lost = clusterFixture.only(clusterFixture.liveTasks(id));
    NodeId other = new NodeId(lost.node().value().equals("a") ? "b" : "a");
    clusterFixture.availability(other, Availability.DRAIN);
    clusterFixture.state(lost.node(), Node.State.DOWN);
    clusterFixture.advanceTime(LIMIT);
    clusterFixture.update(id, ServiceSpecFixtures.image(clusterFixture.service(id).spec(), "new"));
    clusterFixture.settle();
    assertEquals(TaskState.READY, clusterFixture.only(clusterFixture.liveTasks(id)).desired());
    clusterFixture.advanceTime(ENDED);
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.liveTasks(id)).desired());
  }

  @Test
  void startFirstUpdateStopsTheOldTaskFirst() {
    ServiceId id = atMostOneService();
    clusterFixture.state(clusterFixture.only(clusterFixture.liveTasks(id)).node(), Node.State.DOWN);
    clusterFixture.settle();
    clusterFixture.advanceTime(ENDED);
    Task old = clusterFixture.only(clusterFixture.liveTasks(id));
    clusterFixture.report(old.id(), TaskState.RUNNING);
    ServiceSpec.Builder next =
        ServiceSpecFixtures.image(clusterFixture.service(id).spec(), "new").toBuilder();
    next.getUpdateBuilder().setOrder(UpdateOrder.START_FIRST);
    clusterFixture.update(id, next.build());
    clusterFixture.settle();
    Task made = clusterFixture.liveTasks(id).getLast();
    assertNotEquals(old.id(), made.id());
    clusterFixture.report(made.id(), TaskState.READY);
    clusterFixture.settle();
    assertEquals(TaskState.READY, clusterFixture.only(clusterFixture.liveTasks(id)).desired());
    clusterFixture.report(old.id(), TaskState.SHUTDOWN);
    clusterFixture.settle();
    assertEquals(TaskState.RUNNING, clusterFixture.only(clusterFixture.liveTasks(id)).desired());
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop=10s", "stop=5m", "stop=24h"})
  void validTimeoutLabelIsAccepted(String value) {
    assertTrue(OnDisconnect.isValid(labelled(value)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "stop", "stop=30", "stop=9s", "stop=25h", "stop=-1s", "run=30s"})
  void malformedOrOutOfRangeLabelIsRejected(String value) {
    assertFalse(OnDisconnect.isValid(labelled(value)));
  }

  private static Annotations labelled(String value) {
    return Annotations.newBuilder().putLabels(OnDisconnect.LABEL, value).build();
  }

  @Test
  void nodeIsRemovedWithoutForceOnlyOnceItsTaskMustHaveStopped() {
    Task lost = clusterFixture.only(clusterFixture.liveTasks(atMostOneService()));
    clusterFixture.state(lost.node(), Node.State.DOWN);
    var removal =
        NodeControl.remove(RemoveNodeRequest.newBuilder().setNodeId(lost.node().value()).build());

    String refusal =
        assertThrows(AssertionError.class, () -> clusterFixture.accept(removal)).toString();
    assertTrue(refusal.contains("may still run a task of service alone"), refusal);
    clusterFixture.advanceTime(ENDED);
    clusterFixture.accept(removal);
    assertFalse(clusterFixture.snapshot().nodes().contains(lost.node()));
  }

  @Test
  void changingOnlyTheLabelReplacesTheTask() {
    ServiceId id = atMostOneService();
    UpdateServiceRequest.Builder update =
        UpdateServiceRequest.newBuilder()
            .setServiceId(id.value())
            .setSpec(
                ServiceSpecFixtures.label(
                    clusterFixture.service(id).spec(), OnDisconnect.LABEL, "stop=20s"));
    update.getServiceVersionBuilder().setIndex(clusterFixture.service(id).meta().version());

    clusterFixture.accept(ServiceControl.update(update.build()));
    clusterFixture.run();

    Task task = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals("stop=20s", task.template().service().getLabelsOrThrow(OnDisconnect.LABEL));
  }
}
