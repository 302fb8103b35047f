package dev.swarm.node;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.backup.DrillRestore;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.RecoveryKeys;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.lifecycle.Waits;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** Backs up the swarm's state through this node's manager, and restores it from a repository. */
final class NodeBackups {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

  private final LocalManagerAccess manager;
  private final BackupCodec backupCodec;
  private final RepositoryStateReader repositories;
  private final ClusterInitializer initializer;
  private final Supplier<String> nodeId;

  NodeBackups(
      LocalManagerAccess manager,
      BackupCodec backupCodec,
      RepositoryStateReader repositories,
      ClusterInitializer initializer,
      Supplier<String> nodeId) {
    this.manager = manager;
    this.backupCodec = backupCodec;
    this.repositories = repositories;
    this.initializer = initializer;
    this.nodeId = nodeId;
  }

  Backup create(String key) {
    try {
      return backupCodec.create(
          Waits.await(
              manager.require().upToDate(), READ_TIMEOUT, "cannot read the latest swarm state"),
          key,
          manager.require().localChannel());
    } catch (IOException e) {
      throw new UnavailableException(
          "cannot create a backup without a leader, because only the leader has the latest state"
              + " (run 'swarm health' for advice): "
              + Reason.of(e),
          e);
    }
  }

  /** Returns the node's ID. A repetition changes nothing. */
  String restoreFrom(
      String recoveryFile,
      Instant at,
      String listenAddr,
      String advertiseAddr,
      String dataPathAddr,
      boolean drill) {
    RecoveryKeys keys = RepositoryStateReader.keys(recoveryFile);
    manager.awaitFirstLeader();
    if (manager
        .running()
        .filter(running -> repositories.isRepetition(running.requests().snapshot(), keys, at))
        .isPresent()) {
      Optional<String> mismatch =
          DrillRestore.mismatch(manager.require().requests().snapshot(), drill);
      if (mismatch.isPresent()) {
        throw new InvalidRequestException("cannot restore the swarm: " + mismatch.get());
      }
      return nodeId.get();
    }
    BackupCodec.Source saved = () -> repositories.read(keys, at);
    return initializer.restore(
        listenAddr,
        advertiseAddr,
        dataPathAddr,
        () -> backupCodec.open(drill ? () -> DrillRestore.prepare(saved.read()) : saved));
  }

  BackupStatus list(String recoveryFile, Instant at, String volume) {
    return repositories.list(recoveryFile, at, volume);
  }

  BackupStatus status() {
    return BackupReport.status(manager.require().requests().snapshot(), "");
  }
}
