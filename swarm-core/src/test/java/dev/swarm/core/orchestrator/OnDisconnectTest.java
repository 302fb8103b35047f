package dev.swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.spec.OnDisconnect;
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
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
  /** The timeout, plus the stop grace period, plus the margin. */
  private static final Duration ENDED = Duration.ofSeconds(30 + 10).plus(OnDisconnect.MARGIN);

  private final Stage stage = new Stage();

  @BeforeEach
  void twoNodes() {
    stage.node("a");
    stage.node("b");
  }

  private ServiceId alone() {
    ServiceSpec.Builder spec = Specs.replicated("alone", 1).toBuilder();
    spec.getAnnotationsBuilder().putLabels(OnDisconnect.LABEL, "stop=30s");
    ServiceId id = stage.service(spec.build());
    stage.run();
    return id;
  }

  @Test
  void replacementWaitsUntilTaskOnDownNodeMustHaveStopped() {
    ServiceId id = alone();
    Task lost = stage.only(stage.wanted(id));
    stage.state(lost.node(), Node.State.DOWN);
    stage.settle();
    Task next = stage.only(stage.wanted(id));
    assertEquals(TaskState.READY, next.desired());
    stage.pass(ENDED.minusMillis(1));
    stage.failOver();
    stage.settle();
    assertEquals(TaskState.READY, stage.task(next.id()).desired());
    stage.pass(Duration.ofMillis(1));
    assertEquals(TaskState.RUNNING, stage.task(next.id()).desired());
  }

  @Test
  void replacementWaitsIndefinitelyForDrainedTaskToStop() {
    ServiceId id = alone();
    Task old = stage.only(stage.wanted(id));
    stage.availability(old.node(), Availability.DRAIN);
    stage.settle();
    Task next = stage.only(stage.wanted(id));
    stage.pass(Duration.ofHours(1));
    assertEquals(TaskState.READY, stage.task(next.id()).desired());
    stage.report(old.id(), TaskState.SHUTDOWN);
    stage.settle();
    assertEquals(TaskState.RUNNING, stage.task(next.id()).desired());
  }

  @Test
  void updatingUnscheduledReplacementDoesNotEndItsWait() {
    ServiceId id = alone();
    Task lost = stage.only(stage.wanted(id));
    NodeId other = new NodeId(lost.node().value().equals("a") ? "b" : "a");
    stage.availability(other, Availability.DRAIN);
    stage.state(lost.node(), Node.State.DOWN);
    stage.settle();
    stage.update(id, Specs.image(stage.service(id).spec(), "new"));
    stage.settle();
    assertEquals(TaskState.READY, stage.only(stage.wanted(id)).desired());
    stage.pass(ENDED);
    assertEquals(TaskState.RUNNING, stage.only(stage.wanted(id)).desired());
  }

  @Test
  void startFirstUpdateStillStartsFirstAfterNodeLoss() {
    ServiceId id = alone();
    stage.state(stage.only(stage.wanted(id)).node(), Node.State.DOWN);
    stage.settle();
    stage.pass(ENDED);
    Task old = stage.only(stage.wanted(id));
    stage.report(old.id(), TaskState.RUNNING);
    ServiceSpec.Builder next = Specs.image(stage.service(id).spec(), "new").toBuilder();
    next.getUpdateBuilder().setOrder(UpdateOrder.START_FIRST);
    stage.update(id, next.build());
    stage.settle();
    Task made = stage.wanted(id).getLast();
    assertNotEquals(old.id(), made.id());
    assertEquals(TaskState.RUNNING, made.desired());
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
}
