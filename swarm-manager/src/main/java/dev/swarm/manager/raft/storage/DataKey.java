package dev.swarm.manager.raft.storage;

import java.security.SecureRandom;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** An AES-256 key that encrypts Raft entries and snapshots. {@code toString} never reveals it. */
public final class DataKey {
  static final int KEY_BYTES = 32;

  private final long id;
  private final byte[] key;

  DataKey(long id, byte[] key) {
    if (key.length != KEY_BYTES) {
      throw new IllegalArgumentException(
          "a Raft log encryption key must have " + KEY_BYTES + " bytes");
    }
    this.id = id;
    this.key = key.clone();
  }

  static DataKey create(SecureRandom random) {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    return new DataKey(random.nextLong(), key);
  }

  /** Returns the non-secret ID that identifies this key in ciphertext headers. */
  public long id() {
    return id;
  }

  SecretKey secret() {
    return new SecretKeySpec(key, "AES");
  }

  byte[] bytes() {
    return key.clone();
  }

  @Override
  public String toString() {
    return "data key " + Long.toHexString(id);
  }
}
