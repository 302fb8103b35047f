package dev.swarm.core.control.node;

import dev.swarm.core.model.Node;
import docker.swarmkit.v1.NodeRole;

/**
 * Sets a node's role in the cluster state. A node that is promoted while it still holds an earlier
 * manager certificate is asked to renew that certificate.
 */
public final class Roles {
  private Roles() {}

  /**
   * Returns the node with a new role. A promoted node that still has a manager certificate is asked
   * to renew it, because the earlier demotion invalidated it.
   */
  public static Node with(Node node, NodeRole role) {
    boolean again = role == NodeRole.MANAGER && node.certificate().getRole() == NodeRole.MANAGER;
    return again && node.role() != role ? node.withRole(role).askedToRenew() : node.withRole(role);
  }
}
