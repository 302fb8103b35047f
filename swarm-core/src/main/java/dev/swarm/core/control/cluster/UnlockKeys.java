package dev.swarm.core.control.cluster;

import com.google.protobuf.ByteString;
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
