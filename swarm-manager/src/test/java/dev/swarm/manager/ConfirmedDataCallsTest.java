package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Timestamp;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.rpc.api.ConfirmedCalls;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupsGrpc;
import dev.swarm.v1.ConfirmationReference;
import dev.swarm.v1.ConfirmationsGrpc;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.PreviewsGrpc;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.VolumesGrpc;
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
    String refusal = String.valueOf(assertThrows(StatusRuntimeException.class, call).getMessage());
    assertTrue(refusal.contains("was withdrawn"), refusal);
  }

  @Test
  void confirmedBackupLeavesAReceiptUnlessItWasWithdrawn() {
    BackupData.Builder enabled = BackupData.newBuilder();
    enabled
        .getPlanBuilder()
        .setEnabled(true)
        .setAttemptedAt(Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond()))
        .getTargetBuilder()
        .getSettingsBuilder()
        .setSchedule("@yearly")
        .setTimeZone("UTC");
    apply(new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, enabled.build())));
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

  private NodeVolume stored() {
    return LoopbackCluster.done(manager.requests().read()).table(StoredKinds.VOLUMES).stream()
        .findFirst()
        .orElseThrow();
  }
}
