package dev.swarm.core.network.view;

import java.util.Optional;

/**
 * A service's port in the routing mesh.
 *
 * @param published the port on the nodes
 * @param target the port in the tasks
 * @param hostAddress the only destination address on which the port is open; empty for all of a
 *     node's addresses. A node that does not have this address does not open the port.
 */
public record PublishedPort(
    Transport transport, int published, int target, Optional<Ipv4> hostAddress) {
  /** Creates a routing mesh port that is open on all of a node's IP addresses. */
  public PublishedPort(Transport transport, int published, int target) {
    this(transport, published, target, Optional.empty());
  }

  /** A transport protocol. */
  public enum Transport {
    TCP,
    UDP,
    SCTP;

    /** Returns the lower-case name, as nftables uses it. */
    public String word() {
      return switch (this) {
        case TCP -> "tcp";
        case UDP -> "udp";
        case SCTP -> "sctp";
      };
    }
  }
}
