package dev.swarm.node;

import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.UpdateNodeRequest;

/** Reads and changes the role that a node's spec asks for. */
final class DesiredRoles {
  private DesiredRoles() {}

  static boolean isManager(Node node) {
    return node.getSpec().getDesiredRole() == NodeRole.MANAGER;
  }

  /** Returns a request that fails if the node has changed since it was read. */
  static UpdateNodeRequest change(Node node, NodeRole role) {
    return UpdateNodeRequest.newBuilder()
        .setNodeId(node.getId())
        .setNodeVersion(node.getMeta().getVersion())
        .setSpec(node.getSpec().toBuilder().setDesiredRole(role))
        .build();
  }
}
