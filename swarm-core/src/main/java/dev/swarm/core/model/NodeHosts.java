package dev.swarm.core.model;

import dev.swarm.core.net.AddressScope;
import dev.swarm.core.net.Subnet;
import java.util.List;
import java.util.stream.Stream;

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

  /** Whether other nodes know the node by a public IPv4 address that its machine does not have. */
  public static boolean isBehindNat(Node node) {
    List<Subnet> own =
        networksOf(node).stream().flatMap(text -> Subnet.parse(text).stream()).toList();
    return !own.isEmpty()
        && Stream.of(node.dataPathAddress(), node.address())
            .filter(ip -> AddressScope.isPublic(ip) && !ip.contains(":"))
            .anyMatch(ip -> own.stream().allMatch(subnet -> subnet.find(ip).isEmpty()));
  }
}
