package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.progress.BackupProgress;
import dev.swarm.manager.rpc.tls.RequestIds;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperationId;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.BackupsGrpc;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.DisableBackupsRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.EnableBackupsResponse;
import dev.swarm.v1.GetBackupsRequest;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.worker.api.SwarmException;
import io.grpc.ClientInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Manages the backups in a restic repository, like {@code swarm backup enable} and {@code swarm
 * volume restore}. Only administrators can start operations. An operation continues without its
 * client.
 *
 * {@snippet :
 * EnableBackupsResponse first = swarm.backups().enable(request);
 * Files.writeString(recoveryFile, first.getRecoveryFile());
 * swarm.backups().await(first.getOperation(), ofHours(1), now -> log(now.getMessage()));
 * }
 */
@PublicApi
public final class Backups {
  private final RetryingManagerConnection connection;

  Backups(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /**
   * Starts a first backup and a trial restore. The settings take effect once the state is saved and
   * read back, even if {@link #await} throws because a volume has failed.
   */
  public EnableBackupsResponse enable(EnableBackupsRequest request) {
    Arguments.notNull("request", request);
    return start(stub -> stub.enableBackups(request));
  }

  /**
   * Starts to change the settings that are set in {@code changes}, and keeps the others. Takes no
   * backup. After a change of the credentials or the image, store the new recovery file.
   *
   * @throws IllegalArgumentException if {@code changes} names a repository
   */
  public EnableBackupsResponse update(BackupSettings changes) {
    Arguments.notNull("changes", changes);
    if (!changes.getRepository().isEmpty()) {
      throw new IllegalArgumentException(
          "an update cannot change the repository: call updateRepository if it has moved, or enable"
              + " for a new one");
    }
    return enable(EnableBackupsRequest.newBuilder().setSettings(changes).build());
  }

  /**
   * Starts to use the repository at the address in {@code changes}, to which its files have been
   * copied. The operation fails unless that address has the same repository with all its backups.
   * Otherwise like {@link #update}; store the new recovery file.
   *
   * @throws IllegalArgumentException if {@code changes} names no repository
   */
  public EnableBackupsResponse updateRepository(BackupSettings changes) {
    return updateRepository(changes, false);
  }

  /**
   * Like {@link #updateRepository(BackupSettings)}.
   *
   * @param force accepts a copy that is damaged or lacks backups, and forgets those
   */
  public EnableBackupsResponse updateRepository(BackupSettings changes, boolean force) {
    Arguments.notNull("changes", changes);
    String address = changes.getRepository();
    if (address.isEmpty()) {
      throw new IllegalArgumentException("the settings must name the repository's new address");
    }
    return enable(
        EnableBackupsRequest.newBuilder()
            .setSettings(changes.toBuilder().clearRepository())
            .setNewAddress(address)
            .setForce(force)
            .build());
  }

  /** Stops taking backups, and forgets the credentials. The repository stays. */
  public void disable() {
    var _ = start(stub -> stub.disableBackups(DisableBackupsRequest.getDefaultInstance()));
  }

  /** Starts a backup. */
  public BackupOperation run() {
    return run(RunBackupRequest.getDefaultInstance());
  }

  /** Starts a backup with options. */
  public BackupOperation run(RunBackupRequest request) {
    Arguments.notNull("request", request);
    return start(stub -> stub.runBackup(request));
  }

  /**
   * Starts to restore a volume, several volumes or those of a stack, all from one backup. Data that
   * it replaces is kept in other volumes.
   *
   * @throws NotFoundException if the volume has no such backup
   */
  public BackupOperation restoreVolume(RestoreVolumeRequest request) {
    Arguments.notNull("request", request);
    return start(stub -> stub.restoreVolume(request));
  }

  /** Starts or repeats the rest of a restore, after {@code SwarmNode.restoreFrom}. */
  public BackupOperation continueRestore(ContinueRestoreRequest request) {
    Arguments.notNull("request", request);
    return start(stub -> stub.continueRestore(request));
  }

  /** Returns the settings, the backups, each volume's last backup and what is not covered. */
  public BackupStatus status() {
    return status("");
  }

  /** Returns one volume's backups, newest first. */
  public List<VolumeBackup> ofVolume(String name) {
    Arguments.notNull("name", name);
    return name.isEmpty() ? List.of() : status(name).getVolumesList();
  }

  private BackupStatus status(String volume) {
    GetBackupsRequest request = GetBackupsRequest.newBuilder().setVolume(volume).build();
    return connection.callService(BackupsGrpc::newBlockingStub, stub -> stub.getBackups(request));
  }

  /**
   * Waits until an operation has succeeded.
   *
   * @param progress receives each new status, on the calling thread
   * @throws SwarmException if the operation fails, or the backup is incomplete
   * @throws WaitTimeoutException if the timeout expires
   */
  public BackupOperation await(
      BackupOperation operation, Duration timeout, Consumer<BackupOperation> progress) {
    Arguments.notNull("operation", operation, "timeout", timeout, "progress", progress);
    BackupOperationId id = BackupOperationId.newBuilder().setId(operation.getId()).build();
    AtomicReference<BackupOperation> last =
        new AtomicReference<>(BackupOperation.getDefaultInstance());
    return ConditionPoller.await(
        connection,
        timeout,
        "the backup operation to end",
        poll -> {
          BackupOperation now =
              poll.callService(BackupsGrpc::newBlockingStub, stub -> stub.getBackupOperation(id));
          if (!now.equals(last.getAndSet(now))) {
            progress.accept(now);
          }
          return now;
        },
        BackupProgress::of,
        SwarmException::new);
  }

  private <R> R start(Function<BackupsGrpc.BackupsBlockingStub, R> request) {
    ClientInterceptor once = RequestIds.next();
    return connection.callService(
        BackupsGrpc::newBlockingStub, stub -> request.apply(stub.withInterceptors(once)));
  }
}
