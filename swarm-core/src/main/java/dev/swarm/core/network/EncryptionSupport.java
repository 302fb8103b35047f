package dev.swarm.core.network;

import dev.swarm.core.model.Node;
import dev.swarm.core.store.Snapshot;

/** Decides which nodes can be attached to encrypted networks. */
public enum EncryptionSupport {
  CAPABLE_NODES,
  DOCKER_ONLY;

  public static EncryptionSupport of(Snapshot snapshot) {
    return CAPABLE_NODES;
  }

  /** Whether the node runs Docker Engine, or the Swarm daemon on a kernel with IPsec. */
  public static boolean includes(Node node) {
    return node.carriesOverlaysByGossip() || node.hasNetworkPlugin(Node.OVERLAY_ENCRYPTION);
  }
}
