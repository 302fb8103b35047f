package dev.swarm.core.model;

import java.util.List;

/** Looks up the IP networks that a node's host uses. */
public final class NodeHosts {
  private NodeHosts() {}

  /**
   * Returns the host's networks as unvalidated CIDR strings. For a Docker Engine node, returns only
   * its address.
   */
  public static List<String> networksOf(Node node) {
    return node.carriesOverlaysByGossip()
        ? List.of(node.status().addr() + "/32")
        : node.description().getHostNetworksList();
  }
}
