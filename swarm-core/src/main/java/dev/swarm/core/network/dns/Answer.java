package dev.swarm.core.network.dns;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkShape;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The result of a container's DNS query. */
public sealed interface Answer {
  /** The TTL of all records. It is short because a task can stop at any time. */
  Duration TIME_TO_LIVE = Duration.ofSeconds(1);

  /** A records: at least one address, the preferred one first. */
  record Addresses(List<Ipv4> addresses) implements Answer {
    public Addresses {
      addresses = List.copyOf(addresses);
    }
  }

  /** A PTR record: the name of an address. */
  record Pointer(String name) implements Answer {}

  /** An empty answer: the name exists, but has no records of this type or no healthy task. */
  record NoRecords() implements Answer {}

  /** A refusal: the client is not a container of this node. */
  record Stranger() implements Answer {}

  /**
   * The name is unknown in the swarm, so the query must be forwarded to the container's DNS
   * servers.
   *
   * @param network the ID of the network on which the query arrived
   * @param asking the container's address on that network
   * @param networks all networks of the container
   */
  record Elsewhere(String network, Ipv4 asking, List<NetworkShape> networks) implements Answer {
    public Elsewhere {
      networks = List.copyOf(networks);
    }

    /**
     * Returns the ID of the querying container's network, other than ingress, whose subnet contains
     * the DNS server {@code server}.
     */
    public Optional<String> networkOf(Ipv4 server) {
      return networks.stream()
          .filter(shape -> !shape.ingress())
          .filter(shape -> shape.subnets().stream().anyMatch(subnet -> subnet.contains(server)))
          .map(NetworkShape::id)
          .findFirst();
    }

    /**
     * Whether the query may be forwarded to external DNS servers. False if all of the container's
     * networks are internal, since DNS could leak data.
     */
    public boolean hasWayOut() {
      return networks.stream().anyMatch(shape -> !shape.internal());
    }
  }
}
