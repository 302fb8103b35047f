package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Timestamp;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.report.preview.Confirmation;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.rpc.api.ConfirmedCalls;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupsGrpc;
import dev.swarm.v1.ConfirmationReference;
import dev.swarm.v1.ConfirmationsGrpc;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.PreviewsGrpc;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumesGrpc;
import docker.swarmkit.v1.NodeDescription;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.StatusRuntimeException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Confirms the previews of requests about backups and volumes. No node has an agent. */
class ConfirmedDataCallsTest {
  private final Manager manager = Manager.inMemory();

  @BeforeEach
  void start() {
    LoopbackCluster.done(manager.ready());
  }

  @AfterEach
  void close() {
    manager.close();
  }

  private void apply(Change change) {
    LoopbackCluster.done(
        manager.requests().submit((_, _) -> Verdict.accept(List.of(change), _ -> true)));
  }

  private ConfirmationReference preview(PreviewedOperation.Builder operation) {
    String confirmation =
        PreviewsGrpc.newBlockingStub(manager.localChannel())
            .getPreview(PreviewRequest.newBuilder().addOperations(operation).build())
            .getConfirmation();
    return ConfirmationReference.newBuilder().setConfirmation(confirmation).build();
  }

  private Channel confirming(ConfirmationReference preview) {
    return ClientInterceptors.intercept(
        manager.localChannel(), ConfirmedCalls.with(preview.getConfirmation()));
  }

  private ConfirmationsGrpc.ConfirmationsBlockingStub confirmations() {
    return ConfirmationsGrpc.newBlockingStub(manager.localChannel());
  }

  private static void assertRefusedAsWithdrawn(Executable call) {
    assertRefused("was withdrawn", call);
  }

  private static void assertRefused(String cause, Executable call) {
    String refusal = String.valueOf(assertThrows(StatusRuntimeException.class, call).getMessage());
    assertTrue(refusal.contains(cause), refusal);
  }

  private void store(BackupData.Builder data) {
    apply(new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, data.build())));
  }

  private void enableBackups() {
    BackupData.Builder enabled = BackupData.newBuilder();
    enabled
        .getPlanBuilder()
        .setEnabled(true)
        .setAttemptedAt(Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond()))
        .getTargetBuilder()
        .getSettingsBuilder()
        .setSchedule("@yearly")
        .setTimeZone("UTC");
    store(enabled);
  }

  /** Stores a backup of the volume, whose number gives its order and its date. */
  private void storeBackup(int number, NodeId node) {
    Timestamp date = Timestamp.newBuilder().setSeconds(number * 86_400L).build();
    StoredBackup.Builder backup =
        StoredBackup.newBuilder().setId("backup" + number).setIndex(number).setTakenAt(date);
    backup.getStateBuilder().setId("state" + number);
    backup
        .addVolumesBuilder()
        .setName("data")
        .setNodeId(node.value())
        .setDataId(7)
        .setTakenAt(date)
        .getSnapshotBuilder()
        .setId("snapshot" + number);
    store(BackupData.newBuilder().setBackup(backup));
  }

  /** Adds a Ready node that describes itself as this release's daemon. */
  private NodeId daemon(String hostname) {
    NodeId id = LoopbackCluster.done(manager.admitWorker());
    Node node = state().nodes().find(id).orElseThrow();
    NodeDescription.Builder description =
        NodeDescription.newBuilder().setHostname(hostname).setFeatureLevel(FeatureLevel.known());
    description.getEngineBuilder().addPluginsBuilder().setType("Runtime").setName("container");
    Node.Status ready = new Node.Status(Node.State.READY, "", "", Instant.now());
    apply(new Change.PutNode(node.withDescription(description.build()).withStatus(ready)));
    return id;
  }

  private VolumeReference copyOn(NodeId node) {
    apply(new Change.Put<>(StoredKinds.VOLUMES, NodeVolume.of("data", node)));
    return VolumeReference.newBuilder().setName("data").setNode(node.value()).build();
  }

  @Test
  void confirmedBackupLeavesAReceiptUnlessItWasWithdrawn() {
    enableBackups();
    RunBackupRequest run = RunBackupRequest.getDefaultInstance();
    var operation = PreviewedOperation.newBuilder().setRunBackup(run);

    ConfirmationReference withdrawn = preview(operation);
    assertFalse(confirmations().withdrawConfirmation(withdrawn).getApplied());
    assertRefusedAsWithdrawn(
        () -> BackupsGrpc.newBlockingStub(confirming(withdrawn)).runBackup(run));

    ConfirmationReference confirmed = preview(operation);
    var _ = BackupsGrpc.newBlockingStub(confirming(confirmed)).runBackup(run);
    assertTrue(confirmations().getReceipt(confirmed).getApplied());
  }

  @Test
  void confirmedResolveFailsIfItsChoiceDoesNotReachTheRepository() {
    enableBackups();
    // A backup fails immediately if the leader's own node is Down.
    Node leader = state().nodes().stream().findFirst().orElseThrow();
    Node.Status down = new Node.Status(Node.State.DOWN, "", "", Instant.now());
    apply(new Change.PutNode(leader.withStatus(down)));
    NodeId used = daemon("used");
    NodeId kept = daemon("kept");
    VolumeMark mark = VolumeMark.newBuilder().setDataId(7).build();
    NodeVolume found = NodeVolume.of("data", kept).withMark(mark).withState(NodeVolume.State.FOUND);
    apply(new Change.Put<>(StoredKinds.VOLUMES, NodeVolume.of("data", used).withMark(mark)));
    apply(new Change.Put<>(StoredKinds.VOLUMES, found));
    storeBackup(1, used);
    var resolve = ResolveVolumeRequest.newBuilder().setName("data").setKeepNode("kept").build();
    Channel channel =
        confirming(preview(PreviewedOperation.newBuilder().setResolveVolume(resolve)));

    assertRefused(
        "is in effect, but is not in the backup repository",
        () -> VolumesGrpc.newBlockingStub(channel).resolveVolume(resolve));
    assertTrue(Volumes.find(state(), "data", kept).orElseThrow().isLatest());
  }

  @Test
  void confirmedResolveLeavesAReceiptUnlessItWasWithdrawn() {
    NodeId node = LoopbackCluster.done(manager.admitWorker());
    NodeVolume withoutData = NodeVolume.of("data", node).withLoss(new NodeId("removed"), false);
    apply(new Change.Put<>(StoredKinds.VOLUMES, withoutData));
    var resolve = ResolveVolumeRequest.newBuilder().setName("data").build();
    var operation = PreviewedOperation.newBuilder().setResolveVolume(resolve);

    ConfirmationReference withdrawn = preview(operation);
    assertFalse(confirmations().withdrawConfirmation(withdrawn).getApplied());
    assertRefusedAsWithdrawn(
        () -> VolumesGrpc.newBlockingStub(confirming(withdrawn)).resolveVolume(resolve));
    assertEquals(withoutData.dataLeftOn(), stored().dataLeftOn());

    ConfirmationReference confirmed = preview(operation);
    var _ = VolumesGrpc.newBlockingStub(confirming(confirmed)).resolveVolume(resolve);
    assertTrue(confirmations().getReceipt(confirmed).getApplied());
    assertEquals(NodeId.NONE, stored().dataLeftOn());
  }

  @Test
  void confirmedRestoreStartsOnlyFromTheBackupThatThePreviewShowed() {
    NodeId node = daemon("a");
    var _ = copyOn(node);
    enableBackups();
    storeBackup(1, node);
    var restore = RestoreVolumeRequest.newBuilder().setName("data").build();
    var operation = PreviewedOperation.newBuilder().setRestoreVolume(restore);

    ConfirmationReference withdrawn = preview(operation);
    assertFalse(confirmations().withdrawConfirmation(withdrawn).getApplied());
    assertRefusedAsWithdrawn(
        () -> BackupsGrpc.newBlockingStub(confirming(withdrawn)).restoreVolume(restore));

    ConfirmationReference outdated = preview(operation);
    storeBackup(2, node);
    assertRefused(
        Confirmation.OUTDATED,
        () -> BackupsGrpc.newBlockingStub(confirming(outdated)).restoreVolume(restore));
    assertEquals(List.of(), BackupCatalog.plan(state()).getOperationIdsList());

    ConfirmationReference confirmed = preview(operation);
    var started = BackupsGrpc.newBlockingStub(confirming(confirmed)).restoreVolume(restore);
    assertTrue(confirmations().getReceipt(confirmed).getApplied());
    assertEquals(List.of(started.getId()), BackupCatalog.plan(state()).getOperationIdsList());
  }

  @Test
  void confirmedMoveStartsUnlessItWasWithdrawn() {
    VolumeReference copy = copyOn(daemon("a"));
    NodeId destination = daemon("b");
    var move = MoveVolumeRequest.newBuilder().setVolume(copy).setDestination("b").build();
    var operation = PreviewedOperation.newBuilder().setMoveVolume(move);

    ConfirmationReference withdrawn = preview(operation);
    assertFalse(confirmations().withdrawConfirmation(withdrawn).getApplied());
    assertRefusedAsWithdrawn(
        () -> VolumesGrpc.newBlockingStub(confirming(withdrawn)).moveVolume(move));
    assertEquals(0, VolumeOperations.all(state()).count());

    ConfirmationReference confirmed = preview(operation);
    var _ = VolumesGrpc.newBlockingStub(confirming(confirmed)).moveVolume(move);
    assertTrue(confirmations().getReceipt(confirmed).getApplied());
    assertEquals(
        List.of(destination),
        VolumeOperations.all(state()).map(VolumeOperation::destination).toList());
  }

  @Test
  void confirmedRemovalForgetsTheCopyOnceUnlessItWasWithdrawn() {
    NodeId node = daemon("a");
    var remove = RemoveVolumeRequest.newBuilder().setVolume(copyOn(node)).setForce(true).build();
    var operation = PreviewedOperation.newBuilder().setRemoveVolume(remove);

    ConfirmationReference withdrawn = preview(operation);
    assertFalse(confirmations().withdrawConfirmation(withdrawn).getApplied());
    assertRefusedAsWithdrawn(
        () -> VolumesGrpc.newBlockingStub(confirming(withdrawn)).removeVolume(remove));
    assertEquals(node, stored().node());

    ConfirmationReference confirmed = preview(operation);
    var volumes = VolumesGrpc.newBlockingStub(confirming(confirmed));
    assertEquals("a", volumes.removeVolume(remove).getNodeName());
    assertTrue(confirmations().getReceipt(confirmed).getApplied());
    assertTrue(state().table(StoredKinds.VOLUMES).isEmpty());

    var _ = copyOn(node);
    assertRefused("the request was applied", () -> volumes.removeVolume(remove));
    assertEquals(node, stored().node());
  }

  private Snapshot state() {
    return LoopbackCluster.done(manager.requests().read());
  }

  private NodeVolume stored() {
    return state().table(StoredKinds.VOLUMES).stream().findFirst().orElseThrow();
  }
}
