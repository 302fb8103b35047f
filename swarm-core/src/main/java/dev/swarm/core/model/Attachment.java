package dev.swarm.core.model;

import java.util.List;

/**
 * A network attachment of a task, or of a node's load balancer.
 *
 * @param network the network's ID
 * @param addresses in CIDR notation, such as {@code 10.0.1.5/24}; empty on a node-local network
 */
public record Attachment(String network, List<String> addresses) {
  public Attachment {
    addresses = List.copyOf(addresses);
  }
}
