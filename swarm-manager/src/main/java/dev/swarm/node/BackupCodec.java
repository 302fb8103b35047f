package dev.swarm.node;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.RestoredCluster;
import dev.swarm.manager.operation.backup.BackupFile;
import dev.swarm.manager.operation.backup.BackupKey;
import dev.swarm.v1.RecordBackupRequest;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmVersion;
import dev.swarm.worker.api.UnavailableException;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates backups of a swarm's state, and reads them for a restore. */
final class BackupCodec {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCodec.class);
  private static final int RECORD_SECONDS_MAX = 5;

  private final Clock clock;
  private final SecureRandom random;

  BackupCodec(Clock clock, SecureRandom random) {
    this.clock = clock;
    this.random = random;
  }

  /**
   * Returns a backup of {@code state}, encrypted with {@code keyText} or, if that is empty, a new
   * key.
   */
  Backup create(Snapshot state, String keyText, Channel leader) {
    BackupKey key = keyText.isEmpty() ? BackupKey.create(random) : key(keyText);
    Instant now = clock.now();
    return new Backup(
        key.text(),
        out -> {
          BackupFile.write(state, key, now, SwarmVersion.CURRENT, random, out);
          record(leader);
        });
  }

  /** The backup is valid even if the swarm cannot record it. */
  private static void record(Channel leader) {
    try {
      var _ =
          RecoveryGrpc.newBlockingStub(leader)
              .withDeadlineAfter(RECORD_SECONDS_MAX, TimeUnit.SECONDS)
              .recordBackup(RecordBackupRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      LOG.warn("cannot record the time of the backup: {}", Reason.of(e));
    }
  }

  /** A wrong key or a damaged file causes an {@link InvalidRequestException}. */
  RestoredCluster open(InputStream backup, String keyText) {
    BackupKey key = key(keyText);
    return open(() -> BackupFile.read(backup, key, random));
  }

  /** Reads a backup's state. */
  interface Source {
    Snapshot read() throws IOException;
  }

  RestoredCluster open(Source source) {
    try {
      Snapshot kept = source.read();
      Instant now = clock.now();
      RestoredCluster restored = RestoredCluster.of(kept, new RandomIds(random), random, now);
      // Lets the generation's second pass, so that even an immediate next restore gets a higher
      // one.
      Thread.sleep(Generations.untilNext(restored.state(), now));
      return restored;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("cannot restore the swarm: the request was interrupted");
    } catch (IOException | CredentialException e) {
      throw new InvalidRequestException("cannot restore the swarm: " + e.getMessage());
    }
  }

  private static BackupKey key(String text) {
    try {
      return BackupKey.parse(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException(Reason.of(e));
    }
  }
}
