package dev.swarm.manager.operation.backup;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupDates;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.backup.RestorePoints;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.tls.RequestIds;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperationId;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.BackupsGrpc;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.DisableBackupsRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.EnableBackupsResponse;
import dev.swarm.v1.GetBackupsRequest;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import io.grpc.stub.StreamObserver;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;

/** The leader's gRPC service for backups in a repository. */
public final class BackupsService extends BackupsGrpc.BackupsImplBase {
  private final Requests requests;
  private final UnaryOperator<BackupOperation> withProgress;
  private final IdSource ids;
  private final SecureRandom random;
  private final Clock clock;

  public BackupsService(
      Requests requests,
      UnaryOperator<BackupOperation> withProgress,
      IdSource ids,
      SecureRandom random,
      Clock clock) {
    this.requests = requests;
    this.withProgress = withProgress;
    this.ids = ids;
    this.random = random;
    this.clock = clock;
  }

  private static BackupControl control() {
    return new BackupControl(RequestIds.current().id());
  }

  @Override
  public void enableBackups(
      EnableBackupsRequest request, StreamObserver<EnableBackupsResponse> observer) {
    byte[] password = new byte[32];
    random.nextBytes(password);
    BackupTarget fresh =
        BackupTarget.newBuilder()
            .setPassword(HexFormat.of().formatHex(password))
            .setStateKey(BackupKey.create(random).text())
            .setSeries(ids.next())
            .build();
    Replies.answer(requests.submit(control().enable(request, fresh)), observer);
  }

  @Override
  public void disableBackups(DisableBackupsRequest request, StreamObserver<BackupStatus> observer) {
    Replies.answer(requests.submit(BackupControl.disable()), observer);
  }

  @Override
  public void runBackup(RunBackupRequest request, StreamObserver<BackupOperation> observer) {
    Replies.answer(requests.submit(RequestIds.current().once(control().run(request))), observer);
  }

  @Override
  public void restoreVolume(
      RestoreVolumeRequest request, StreamObserver<BackupOperation> observer) {
    var restore = BackupDates.byClock(clock.now(), control().restoreVolume(request));
    Replies.answer(requests.submit(RequestIds.current().once(restore)), observer);
  }

  @Override
  public void continueRestore(
      ContinueRestoreRequest request, StreamObserver<BackupOperation> observer) {
    Replies.answer(
        requests.submit(BackupDates.byClock(clock.now(), control().continueRestore(request))),
        observer);
  }

  @Override
  public void getBackups(GetBackupsRequest request, StreamObserver<BackupStatus> observer) {
    Replies.answer(requests.read().thenApply(state -> status(state, request)), observer);
  }

  private BackupStatus status(Snapshot state, GetBackupsRequest request) {
    BackupStatus status =
        BackupReport.status(state, request.getVolume()).toBuilder()
            .addAllRestorePoints(RestorePoints.of(state, request))
            .build();
    if (!status.hasOperation()) {
      return status;
    }
    return status.toBuilder().setOperation(withProgress.apply(status.getOperation())).build();
  }

  @Override
  public void getBackupOperation(
      BackupOperationId request, StreamObserver<BackupOperation> observer) {
    Replies.answer(requests.read().thenApply(state -> operation(state, request.getId())), observer);
  }

  private BackupOperation operation(Snapshot state, String id) {
    Optional<BackupOperation> operation = BackupCatalog.operation(state, id);
    if (operation.isEmpty()) {
      throw new CompletionException(
          new Rejection.RejectedException(Refuse.notFound("backup operation", id)));
    }
    return withProgress.apply(BackupReport.shown(operation.get()));
  }
}
