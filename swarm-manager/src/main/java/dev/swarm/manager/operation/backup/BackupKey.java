package dev.swarm.manager.operation.backup;

import dev.swarm.manager.raft.storage.DataKeys;
import java.security.SecureRandom;
import java.util.Base64;

/** The encryption key of a backup. Its text form is {@code SWMBKP-1-} and 32 bytes in Base64. */
public final class BackupKey {
  private static final String PREFIX = "SWMBKP-1-";
  private static final int KEY_BYTES = 32;

  private final byte[] bytes;

  private BackupKey(byte[] bytes) {
    this.bytes = bytes;
  }

  public static BackupKey create(SecureRandom random) {
    byte[] bytes = new byte[KEY_BYTES];
    random.nextBytes(bytes);
    return new BackupKey(bytes);
  }

  /**
   * Parses a key's text form.
   *
   * @throws IllegalArgumentException if it is malformed; the message omits {@code text}
   */
  public static BackupKey parse(String text) {
    String key = text.strip();
    if (key.startsWith(PREFIX)) {
      try {
        byte[] bytes = Base64.getDecoder().decode(key.substring(PREFIX.length()));
        if (bytes.length == KEY_BYTES) {
          return new BackupKey(bytes);
        }
      } catch (IllegalArgumentException e) {
        // Reported below.
      }
    }
    throw new IllegalArgumentException(
        "invalid backup key: expected " + PREFIX + " followed by 43 characters");
  }

  /** Returns the secret text form that {@link #parse} accepts. */
  public String text() {
    return PREFIX + Base64.getEncoder().withoutPadding().encodeToString(bytes);
  }

  DataKeys keys() {
    return DataKeys.of(bytes);
  }
}
