package dev.swarm.manager.dispatcher;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.swarm.core.network.view.UpdateCompression;
import dev.swarm.v1.NodeUpdate;

/**
 * Serializes the messages of node update streams. A network update that goes to many nodes is one
 * object (see {@link NetworkUpdateCache}), and is serialized and compressed once. Thread-safe.
 */
final class NodeUpdateEncoder {
  private static final int CACHED_BYTES_MAX = 32 << 20;

  private final boolean compresses;

  /** Weak keys are compared by identity. */
  private final Cache<NodeUpdate, byte[]> networkUpdates =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(CACHED_BYTES_MAX)
          .<NodeUpdate, byte[]>weigher((update, bytes) -> bytes.length)
          .build();

  NodeUpdateEncoder(boolean compresses) {
    this.compresses = compresses;
  }

  /** Returns the serialized message, which the caller must not modify. */
  byte[] encode(NodeUpdate update) {
    return update.hasNetworks()
        ? networkUpdates.get(update, this::encodeNetworks)
        : update.toByteArray();
  }

  private byte[] encodeNetworks(NodeUpdate update) {
    return compresses
        ? update.toBuilder()
            .setNetworks(UpdateCompression.compress(update.getNetworks()))
            .build()
            .toByteArray()
        : update.toByteArray();
  }
}
