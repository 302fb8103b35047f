package dev.swarm.core.model;

import java.util.List;

/** Looks up the IP subnets that a node's machine itself uses, such as its LAN. */
public final class NodeHosts {
  private NodeHosts() {}

  /**
   * Returns the subnets that the node reports for its machine, as unvalidated CIDR strings. For a
   * Docker Engine node, returns only its IP address as a /32.
   */
  public static List<String> networksOf(Node node) {
    return node.carriesOverlaysByGossip()
        ? List.of(node.status().addr() + "/32")
        : node.description().getHostNetworksList();
  }
}
