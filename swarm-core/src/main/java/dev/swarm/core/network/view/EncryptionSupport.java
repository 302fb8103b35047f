package dev.swarm.core.network.view;

import dev.swarm.core.model.Node;

/** Decides which nodes can be attached to encrypted networks. */
public final class EncryptionSupport {
  private EncryptionSupport() {}

  /** Whether the node runs Docker Engine, or the Swarm daemon on a kernel with IPsec. */
  public static boolean includes(Node node) {
    return node.carriesOverlaysByGossip() || node.hasNetworkPlugin(Node.OVERLAY_ENCRYPTION);
  }
}
