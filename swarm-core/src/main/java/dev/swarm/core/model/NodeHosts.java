package dev.swarm.core.model;

import java.util.List;

/** What managers know about the hosts on which nodes run. */
public final class NodeHosts {
  private NodeHosts() {}

  /**
   * Returns the networks that the node's host uses, in CIDR notation and not validated. Of a Docker
   * Engine node, only the address is known.
   */
  public static List<String> networksOf(Node node) {
    return node.carriesOverlaysByGossip()
        ? List.of(node.status().addr() + "/32")
        : node.description().getHostNetworksList();
  }
}
