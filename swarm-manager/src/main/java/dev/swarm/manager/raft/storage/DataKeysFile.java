package dev.swarm.manager.raft.storage;

import dev.swarm.host.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * The file that holds the Raft log's encryption keys. With autolock, the unlock key encrypts both
 * this file and the node's TLS key. To change the unlock key, call {@link #prepare}, re-encrypt the
 * TLS key, then call {@link #finish}. After a crash at any step, either the old or the new unlock
 * key decrypts both.
 */
public final class DataKeysFile {
  private static final String NEXT = ".next";

  private final Path file;
  private final Path next;
  private final SecureRandom random;

  public DataKeysFile(Path file, SecureRandom random) {
    this.file = file;
    this.next = file.resolveSibling(file.getFileName() + NEXT);
    this.random = random;
  }

  public boolean exists() {
    return Files.exists(file);
  }

  public void store(DataKeys keys, Optional<UnlockKey> unlock) throws IOException {
    // Discard any unfinished re-encryption of earlier keys.
    Files.deleteIfExists(next);
    keys.store(file, unlock, random);
  }

  /**
   * Loads the Raft log's keys, and finishes an interrupted re-encryption.
   *
   * @param unlock the key that now encrypts this manager's other secrets
   * @throws LockedException if {@code unlock} cannot decrypt the file
   */
  public DataKeys load(Optional<UnlockKey> unlock) throws IOException {
    // An unencrypted file loads with any key, so it counts only if no unlock key is in use.
    if (Files.exists(next) && DataKeys.isEncrypted(next) == unlock.isPresent()) {
      try {
        DataKeys keys = DataKeys.load(next, unlock);
        finish();
        return keys;
      } catch (LockedException e) {
        // The other secrets were never re-encrypted, so the old file still applies.
      }
    }
    return DataKeys.load(file, unlock);
  }

  public boolean isEncrypted() throws IOException {
    return DataKeys.isEncrypted(file);
  }

  /**
   * Begins re-encryption: writes a second key file with the new unlock key, and keeps the old one.
   */
  public void prepare(DataKeys keys, Optional<UnlockKey> unlock) throws IOException {
    keys.store(next, unlock, random);
  }

  /** Completes re-encryption: atomically replaces the old key file. */
  public void finish() throws IOException {
    DurableFiles.publish(next, file);
  }
}
