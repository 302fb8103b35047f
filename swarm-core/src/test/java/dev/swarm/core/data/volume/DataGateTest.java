package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.orchestration.move.VolumeReport;
import dev.swarm.core.report.health.MissingData;
import dev.swarm.core.report.health.ObjectStates;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.KeepData;
import dev.swarm.v1.ObjectState;
import dev.swarm.v1.RemedyAction;
import dev.swarm.v1.StateReport;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.RemoveNodeResponse;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateNodeResponse;
import docker.swarmkit.v1.UpdateServiceResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Requests that could separate the database from its data. */
class DataGateTest extends MarkedVolumeScenario {
  private static final ServiceSpec NEVER = label(DB, RescheduleDelay.LABEL, "never");

  private record NoVoters() implements Voters {
    @Override
    public boolean couldVote(Node node) {
      return false;
    }

    @Override
    public boolean votes(NodeId node) {
      return false;
    }

    @Override
    public boolean canDoWithout(NodeId node) {
      return true;
    }
  }

  private Decision<UpdateServiceResponse> update(ServiceSpec spec, KeepData keep) {
    return ServiceControl.update(
        ClusterFixture.updateOf(service("db")).setSpec(spec).setKeepData(keep).build());
  }

  private Decision<UpdateNodeResponse> drain(KeepData keep) {
    return NodeControl.update(
        UpdateNodeRequest.newBuilder()
            .setNodeId(a.value())
            .setNodeVersion(ToWire.version(cluster.node(a).meta().version()))
            .setSpec(NodeSpec.newBuilder().setAvailability(NodeSpec.Availability.DRAIN))
            .setKeepData(keep)
            .build(),
        new NoVoters());
  }

  private static Decision<RemoveNodeResponse> remove(NodeId node, KeepData keep) {
    return NodeControl.remove(
        RemoveNodeRequest.newBuilder()
            .setNodeId(node.value())
            .setForce(true)
            .setKeepData(keep)
            .build());
  }

  private void assertRefused(Decision<?> request, String reason) {
    Snapshot before = cluster.snapshot();
    assertContains(
        reason, assertThrows(AssertionError.class, () -> cluster.accept(request)).toString());
    assertEquals(before, cluster.snapshot());
  }

  @Test
  void droppedOrRenamedMountIsRefusedOrNamed() {
    String loss = "service db no longer mounts volume data, which keeps its data on node a";
    ServiceSpec renamed = volume(replicated("db", 1), "dtaa");
    assertRefused(update(replicated("db", 1), KeepData.KEEP_DATA_ALL), loss);
    assertRefused(update(renamed, KeepData.KEEP_DATA_MOUNTED), loss);
    assertContains(loss, cluster.submit(renamed));
  }

  @Test
  void changeThatKeepsTheDataPassesSilently() {
    assertEquals(
        List.of(),
        cluster.accept(update(image(NEVER, "two"), KeepData.KEEP_DATA_ALL)).getWarningsList());
    assertEquals(List.of(), cluster.accept(remove(b, KeepData.KEEP_DATA_ALL)).getWarningsList());
  }

  @Test
  void constraintThatWarnedBeforeIsOnlyRefusedIfAllDataMustStay() {
    ServiceSpec moved = constraint(DB, "node.hostname==c");
    String loss = "exclude node a, which has volume data";
    assertRefused(update(moved, KeepData.KEEP_DATA_ALL), loss);
    assertContains(
        loss,
        cluster.accept(update(moved, KeepData.KEEP_DATA_MOUNTED)).getWarningsList().toString());
  }

  @Test
  void shorterWaitForADownNodeNamesTheVolume() {
    cluster.submit(NEVER);
    cluster.state(a, Node.State.DOWN);
    pass(Duration.ofHours(1));
    assertRefused(
        update(label(DB, RescheduleDelay.LABEL, "1m"), KeepData.KEEP_DATA_ALL),
        "stop waiting for node a, which has volume data");
  }

  @Test
  void nodeRemovalNamesTheVolume() {
    cluster.submit(NEVER);
    String loss = "node a has volume data, so without the node, the tasks of service db start";
    assertRefused(remove(a, KeepData.KEEP_DATA_ALL), loss);
    assertContains(
        loss, cluster.accept(remove(a, KeepData.KEEP_DATA_NONE)).getWarningsList().toString());
  }

  @Test
  void nodeRemovalNamesTheVolumesOfRemovedServicesEvenIfNeverReported() {
    cluster.availability(b, NodeSpec.Availability.PAUSE);
    cluster.availability(c, NodeSpec.Availability.PAUSE);
    var starting = cluster.service(volume(replicated("app", 1), "files"));
    cluster.settle();
    cluster.report(task("app").id(), TaskState.PREPARING);
    cluster.apply(new Change.RemoveService(starting), new Change.RemoveService(service("db").id()));

    assertEquals(
        List.of(
            "volume data, which service db wrote, leaves the swarm with node a.",
            "volume files, which service app wrote, leaves the swarm with node a."),
        cluster.accept(remove(a, KeepData.KEEP_DATA_NONE)).getWarningsList());
  }

  @Test
  void plainDrainNamesTheVolumeThatItLeaves() {
    String loss = "the drain of node a leaves volume data behind";
    assertRefused(drain(KeepData.KEEP_DATA_ALL), loss);
    assertContains(
        loss, cluster.accept(drain(KeepData.KEEP_DATA_NONE)).getWarningsList().toString());
    assertFalse(nodesOf("db").contains(a));
  }

  @Test
  void plainDrainTakesAlongTheDataThatMustNotBeLeft() {
    cluster.submit(NEVER);
    assertEquals(List.of(), cluster.accept(drain(KeepData.KEEP_DATA_ALL)).getWarningsList());
    assertRunOn(a, "db");
    assertFalse(nodesOf("load").contains(a));

    assertRunOn(finishMove(), "db");
    assertEquals(List.of(), MissingData.of(cluster.snapshot()));
  }

  @Test
  void taskKeepsRunningAndHealthSaysWhyIfTheDrainCannotMoveItsData() {
    cluster.submit(NEVER);
    accept(drain(KeepData.KEEP_DATA_ALL));
    failMoveInItsLastPass();
    pass(Duration.ofDays(2));

    assertRunOn(a, "db");
    assertContains(
        "volume data and its tasks stay on drained node a, because the move failed", health());
    assertContains("the disk is full", health());
  }

  private void assertNodeOffersARetry() {
    StateReport report = ObjectStates.of(cluster.snapshot(), cluster.now());
    ObjectState node = report.getNodes(0);
    assertEquals(ObjectState.State.DEGRADED, node.getState());
    RemedyAction retry = report.getProblems(node.getProblems(0)).getActions(0);
    assertEquals(RemedyAction.Kind.RETRY_DRAIN, retry.getKind());
    assertEquals(a.value(), retry.getTarget());
  }

  @Test
  void failedMoveShowsOnTheDrainedNodeUntilItIsActive() {
    cluster.submit(NEVER);
    accept(drain(KeepData.KEEP_DATA_ALL));
    failMoveInItsLastPass();
    pass(Duration.ofMinutes(1));
    assertNodeOffersARetry();

    accept(
        NodeControl.update(
            UpdateNodeRequest.newBuilder()
                .setNodeId(a.value())
                .setNodeVersion(ToWire.version(cluster.node(a).meta().version()))
                .setSpec(NodeSpec.getDefaultInstance())
                .build(),
            new NoVoters()));
    StateReport report = ObjectStates.of(cluster.snapshot(), cluster.now());
    assertEquals(ObjectState.State.READY, report.getNodes(0).getState());
    assertEquals(Optional.empty(), VolumeReport.lastMove(cluster.snapshot(), "data", a));
  }

  @Test
  void failedMoveShowsOnTheDrainedNodeWhileTheStoppedTaskWaits() {
    int level = ClusterFeature.DATA_SAFETY.level();
    cluster.cluster(level, 5);
    cluster.snapshot().nodes().keys().forEach(node -> featureLevel(node, level));
    accept(drain(KeepData.KEEP_DATA_NONE));
    failMoveInItsLastPass();
    pass(Duration.ofMinutes(10));
    assertContains("1 task is pending", health());
    assertNodeOffersARetry();
  }

  @Test
  void taskKeepsRunningIfNoNodeCanTakeItsData() {
    cluster.submit(constraint(NEVER, "node.hostname==a"));
    accept(drain(KeepData.KEEP_DATA_ALL));
    pass(Duration.ofDays(2));

    assertRunOn(a, "db");
    assertContains("volume data and its tasks stay on drained node a", health());
  }

  @Test
  void drainOfADownNodeLeavesTheDataAndSaysSo() {
    cluster.submit(NEVER);
    cluster.state(a, Node.State.DOWN);
    assertContains(
        "volume data", cluster.accept(drain(KeepData.KEEP_DATA_NONE)).getWarningsList().toString());
    pass(Duration.ofMinutes(1));
    assertEquals(TaskState.RUNNING, task("db").state());
    assertFalse(nodesOf("db").contains(a));
  }

  @Test
  void gracefulDrainMovesTheDataUnlessItIsToldToLeaveIt() {
    cluster.submit(NEVER);
    DrainNodeRequest silent = DrainNodeRequest.newBuilder().setNodeId(a.value()).build();
    DrainNodeRequest leaving = silent.toBuilder().setLeaveVolumes(true).build();
    assertEquals(
        silent.toBuilder().setMoveVolumes(true).build(),
        DrainControl.completed(cluster.snapshot(), silent));
    assertEquals(leaving, DrainControl.completed(cluster.snapshot(), leaving));
    assertContains(
        "leaves volume data behind",
        cluster.accept(DrainControl.start(leaving)).warnings().toString());
  }

  @Test
  void deployNamesTheOlderCopyOfAVolumeThatWasLostWhileUnused() {
    move(a, b);
    report(a, SENT);
    report(b, RECEIVED);
    cluster.accept(update(replicated("db", 1), KeepData.KEEP_DATA_NONE));
    cluster.run();
    report(b, Map.of());

    String remedy = "swarm volume resolve --keep a data";
    assertRefused(update(DB, KeepData.KEEP_DATA_ALL), remedy);
    assertContains(
        remedy,
        cluster.accept(update(DB, KeepData.KEEP_DATA_MOUNTED)).getWarningsList().toString());
    cluster.run();

    accept(VolumeControl.resolve("data", a));
    assertRunOn(a, "db");
  }
}
