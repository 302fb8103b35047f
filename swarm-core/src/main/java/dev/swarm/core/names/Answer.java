package dev.swarm.core.names;

import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.NetworkShape;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What a container is told about a name. */
public sealed interface Answer {
  /** How long our records may be kept: a task may be gone in a moment. */
  Duration TIME_TO_LIVE = Duration.ofSeconds(1);

  /** The name's addresses, the one to take first; at least one. */
  record Addresses(List<Ipv4> addresses) implements Answer {
    public Addresses {
      addresses = List.copyOf(addresses);
    }
  }

  /** The name of an address. */
  record Pointer(String name) implements Answer {}

  /** The name is ours and has no such records, or nobody behind it serves now. */
  record NoRecords() implements Answer {}

  /** Whoever asks is no container of this node. */
  record Stranger() implements Answer {}

  /**
   * The name is not ours: the container's own servers are to be asked.
   *
   * @param network on which the container asks, by its id
   * @param asking the container's address on it
   * @param networks that the container is on
   */
  record Elsewhere(String network, Ipv4 asking, List<NetworkShape> networks) implements Answer {
    public Elsewhere {
      networks = List.copyOf(networks);
    }

    /** The network that a server with this address is on, if it is on one of the container's. */
    public Optional<String> networkOf(Ipv4 server) {
      return networks.stream()
          .filter(shape -> !shape.ingress())
          .filter(shape -> shape.subnets().stream().anyMatch(subnet -> subnet.contains(server)))
          .map(NetworkShape::id)
          .findFirst();
    }

    /**
     * Whether servers outside of its networks may be asked. If not, names would be a way out of
     * networks that have none.
     */
    public boolean hasWayOut() {
      return networks.stream().anyMatch(shape -> !shape.internal());
    }
  }
}
