package dev.swarm.manager.raft.storage;

import dev.swarm.core.PublicApi;
import dev.swarm.core.control.cluster.UnlockKeys;
import dev.swarm.core.model.Cluster;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The key that an operator enters to unlock a manager when autolock is on. It encrypts the file
 * that holds the Raft log's encryption keys.
 *
 * <p>The class is not final only because a deprecated subclass keeps its former name.
 */
@PublicApi
public class UnlockKey {
  /** A fixed key ID, since there is only one unlock key at a time. */
  private static final long ID = 0;

  private final DataKey key;

  /** Copies a 32-byte key. */
  public UnlockKey(byte[] key) {
    this.key = new DataKey(ID, key);
  }

  /** The unlock key of {@code cluster}; empty if autolock is off. */
  @PublicApi.Excluded
  public static Optional<UnlockKey> of(Cluster cluster) {
    return UnlockKeys.of(cluster.object()).map(bytes -> new UnlockKey(bytes.toByteArray()));
  }

  /** Returns the secret key bytes. */
  public final byte[] bytes() {
    return key.bytes();
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof UnlockKey that && MessageDigest.isEqual(bytes(), that.bytes());
  }

  @Override
  public final int hashCode() {
    return Arrays.hashCode(bytes());
  }

  byte[] seal(byte[] plain, byte[] context, SecureRandom random) {
    return Sealer.encrypt(Sealer.newCipher(), key, random, plain, context);
  }

  byte[] open(byte[] encrypted, byte[] context, String what) throws UnsealException {
    return Sealer.open(
        Sealer.newCipher(),
        id -> id == ID ? Optional.of(key) : Optional.empty(),
        encrypted,
        context,
        what);
  }

  @Override
  public final String toString() {
    return "unlock key";
  }
}
