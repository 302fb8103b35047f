package dev.swarm.node;

import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Reason;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.backup.BackupFile;
import dev.swarm.manager.backup.BackupKey;
import dev.swarm.manager.ca.RestoredCluster;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmVersion;
import dev.swarm.worker.api.UnavailableException;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Creates backups of a swarm's state, and reads them for a restore. */
final class BackupCodec {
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
  Backup create(Snapshot state, String keyText) {
    BackupKey key = keyText.isEmpty() ? BackupKey.create(random) : key(keyText);
    Instant now = clock.now();
    return new Backup(
        key.text(), out -> BackupFile.write(state, key, now, SwarmVersion.CURRENT, random, out));
  }

  /** A wrong key or a damaged file causes an {@link InvalidRequestException}. */
  RestoredCluster open(InputStream backup, String keyText) {
    BackupKey key = key(keyText);
    try {
      Snapshot kept = BackupFile.read(backup, key, random);
      Instant now = clock.now();
      RestoredCluster restored = RestoredCluster.of(kept, new RandomIds(random), random, now);
      // Lets the generation's second pass, so that even an immediate next restore gets a higher
      // one.
      Thread.sleep(
          Duration.between(now, now.truncatedTo(ChronoUnit.SECONDS).plus(Generations.RESOLUTION)));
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
