package dev.swarm.cli.node.daemon;

import dev.swarm.cli.node.engineapi.http.ApiRejection;
import dev.swarm.cli.node.engineapi.routes.LocalBackup;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Reason;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.backup.BackupFile;
import dev.swarm.manager.backup.BackupKey;
import dev.swarm.manager.ca.RestoredCluster;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Instant;

/** Makes backups of a swarm's state, and of a backup the state that a swarm goes on from. */
final class Backups {
  private final Clock clock;
  private final SecureRandom random;

  Backups(Clock clock, SecureRandom random) {
    this.clock = clock;
    this.random = random;
  }

  /**
   * @param keyText empty for a new key
   * @throws ApiRejection if the key is none
   */
  LocalBackup of(Snapshot state, String keyText) {
    BackupKey key = keyText.isEmpty() ? BackupKey.create(random) : key(keyText);
    Instant now = clock.now();
    return new LocalBackup(
        key.text(), out -> BackupFile.write(state, key, now, Version.PROGRAM, random, out));
  }

  /**
   * @throws ApiRejection if that does not work, with the reason
   */
  RestoredCluster open(InputStream backup, String keyText) {
    BackupKey key = key(keyText);
    try {
      Snapshot kept = BackupFile.read(backup, key, random);
      return RestoredCluster.of(kept, new RandomIds(random), random, clock.now());
    } catch (IOException | CredentialException e) {
      throw ApiRejection.badRequest("cannot restore the swarm: " + e.getMessage());
    }
  }

  private static BackupKey key(String text) {
    try {
      return BackupKey.parse(text);
    } catch (IllegalArgumentException e) {
      throw ApiRejection.badRequest(Reason.of(e));
    }
  }
}
