package dev.swarm.core.control.node;

import dev.swarm.core.model.Node;
import docker.swarmkit.v1.NodeRole;

/** Changes the recorded role of a node, and requests certificate renewal if necessary. */
public final class Roles {
  private Roles() {}

  /**
   * Sets the node's role. A node promoted again after a demotion is asked to renew its old manager
   * certificate, which is no longer valid.
   */
  public static Node with(Node node, NodeRole role) {
    boolean again = role == NodeRole.MANAGER && node.certificate().getRole() == NodeRole.MANAGER;
    return again && node.role() != role ? node.withRole(role).askedToRenew() : node.withRole(role);
  }
}
