package dev.swarm.core.control.cluster;

import com.google.protobuf.ByteString;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.EncryptionKey;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Manages the cluster's unlock key, which protects the managers' data at rest while autolock is on.
 */
public final class UnlockKeys {
  private static final String SUBSYSTEM = "swarm-manager";

  private UnlockKeys() {}

  /** Returns the unlock key, if autolock is on. The key is secret. */
  public static Optional<ByteString> of(Cluster cluster) {
    return cluster.getUnlockKeysList().stream()
        .filter(key -> key.getSubsystem().equals(SUBSYSTEM))
        .map(EncryptionKey::getKey)
        .findFirst();
  }

  /**
   * Whether the Raft entry between two states needs a new data key. An entry that sets an unlock
   * key does: with the old data key, an earlier copy of a key file would reveal that unlock key.
   */
  public static boolean needsNewDataKey(Snapshot before, Snapshot after) {
    if (before.cluster().isEmpty()) {
      return false;
    }
    Optional<ByteString> key = after.cluster().map(it -> it.object()).flatMap(UnlockKeys::of);
    return key.isPresent() && !key.equals(of(before.cluster().get().object()));
  }

  /**
   * Removes the unlock key if autolock is off. Otherwise generates one if it is missing or {@code
   * rotate} is set.
   */
  public static Cluster settle(Cluster cluster, boolean rotate, Supplier<ByteString> newKey) {
    boolean locked = cluster.getSpec().getEncryptionConfig().getAutoLockManagers();
    if (!locked) {
      return cluster.toBuilder().clearUnlockKeys().build();
    }
    return of(cluster).isPresent() && !rotate
        ? cluster
        : cluster.toBuilder()
            .clearUnlockKeys()
            .addUnlockKeys(EncryptionKey.newBuilder().setSubsystem(SUBSYSTEM).setKey(newKey.get()))
            .build();
  }
}
