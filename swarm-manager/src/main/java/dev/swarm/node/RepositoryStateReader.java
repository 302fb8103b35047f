package dev.swarm.node;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.operation.backup.BackupHistory;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.SavedStateChooser;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.FileTrees;
import dev.swarm.host.NodeThreads;
import dev.swarm.manager.operation.backup.BackupFile;
import dev.swarm.manager.operation.backup.BackupKey;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.RecoveryKeys;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.data.volume.Restic;
import dev.swarm.worker.driver.docker.ApiException;
import dev.swarm.worker.driver.docker.DockerBackupTools;
import dev.swarm.worker.driver.docker.EngineApi;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Optional;

/**
 * Reads a swarm's state from a backup repository, on a node that is in no swarm yet.
 *
 * @param directory for temporary files, which the engine must be able to mount
 */
record RepositoryStateReader(
    Optional<Path> socket, Path directory, Clock clock, SecureRandom random) {
  static RecoveryKeys keys(String recoveryFile) {
    try {
      return BackupTargets.parse(recoveryFile);
    } catch (Rejection.RejectedException e) {
      throw new InvalidRequestException("cannot restore the swarm: " + Reason.of(e));
    }
  }

  BackupStatus list(String recoveryFile, Instant at, String volume) {
    try {
      return BackupReport.ofSaved(read(BackupTargets.parse(recoveryFile), at), volume);
    } catch (IOException | Rejection.RejectedException e) {
      throw new InvalidRequestException("cannot list the backups: " + Reason.of(e));
    }
  }

  /** Returns the state of the last backup up to {@code at}. */
  synchronized Snapshot read(RecoveryKeys keys, Instant at) throws IOException {
    Path engine =
        socket.orElseThrow(() -> new IOException("the node has no Docker Engine to run restic"));
    try (EngineApi api = new EngineApi(URI.create("unix://" + engine))) {
      Restic restic =
          new Restic(
              new DockerBackupTools(api, NodeThreads::start, clock),
              keys.getRepository(),
              progress -> {});
      if (restic.id().isEmpty()) {
        throw new IOException(
            "there is no repository at %s that the recovery file opens; if the repository has moved, name its new address with --repository"
                .formatted(keys.getRepository().getUrl()));
      }
      Snapshot state =
          SavedStateChooser.choose(
              restic.states(),
              saved -> open(restic, saved, keys),
              keys.getHistory(),
              at,
              clock.now());
      return BackupHistory.withoutExpired(state, restic.list(""));
    } catch (ApiException | IllegalArgumentException e) {
      throw new IOException(Reason.of(e), e);
    } finally {
      FileTrees.delete(directory);
    }
  }

  private Snapshot open(Restic restic, ResticSnapshot saved, RecoveryKeys keys) throws IOException {
    FileTrees.delete(directory);
    DurableFiles.createDirectory(directory);
    restic.restoreState(saved, directory.toAbsolutePath());
    try (InputStream in =
        Files.newInputStream(
            directory.resolve(SavedStateChooser.STATE_FILE), LinkOption.NOFOLLOW_LINKS)) {
      Snapshot state = BackupFile.read(in, BackupKey.parse(keys.getStateKey()), random);
      return SwarmRecovery.opened(state, saved, keys);
    } catch (Rejection.RejectedException e) {
      throw new IOException(Reason.of(e), e);
    }
  }

  /**
   * Whether the running swarm comes from the backup that a request selects. Without a time, a
   * request continues an unfinished restore even if the original swarm has taken a backup since.
   */
  boolean isRepetition(Snapshot running, RecoveryKeys keys, Instant at) {
    if (!SwarmRecovery.isAttemptOf(running, keys, at)) {
      return false;
    }
    try {
      if (at.equals(Instant.MAX) && SwarmRecovery.isUnfinished(running)) {
        return keys.getHistory().isEmpty() || SwarmRecovery.isInHistoryOf(running, read(keys, at));
      }
      return SwarmRecovery.isSameBackup(running, read(keys, at));
    } catch (IOException e) {
      throw new InvalidRequestException("cannot restore the swarm: " + Reason.of(e));
    }
  }
}
