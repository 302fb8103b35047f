package dev.swarm.core.network.dns;

import dev.swarm.core.network.view.Ipv4;
import java.util.ArrayList;
import java.util.List;

/**
 * The DNS settings that make the engine forward a container's queries to this node. They never
 * include {@code ndots}: with that option, the engine's embedded resolver forwards no name without
 * a dot, which would hide service names.
 *
 * @param servers the node's own addresses on the container's networks
 * @param options never empty, or the engine would use the host's options, including {@code ndots}
 */
public record ContainerDns(List<String> servers, List<String> options) {
  private static final int SERVERS_MAX = 3; // resolvers ignore further servers
  private static final String DOTS = "ndots";
  // A third attempt lets a lookup outlast a daemon restart. The timeout keeps its default of 5 s,
  // because musl applies it to all attempts together.
  private static final String ATTEMPTS = "attempts:";
  private static final int ATTEMPTS_DEFAULT = 3;

  public ContainerDns {
    servers = List.copyOf(servers);
    options = List.copyOf(options);
  }

  /**
   * Returns a container's DNS settings: up to three of this node's addresses as servers, and {@code
   * options} without {@code ndots} and with {@code attempts:3} as a default.
   *
   * @param node the node's own addresses on the container's networks
   */
  public static ContainerDns of(List<Ipv4> node, List<String> options) {
    List<String> all = new ArrayList<>(options);
    all.removeIf(option -> option.startsWith(DOTS));
    if (all.stream().noneMatch(option -> option.startsWith(ATTEMPTS))) {
      all.add(ATTEMPTS + ATTEMPTS_DEFAULT);
    }
    return new ContainerDns(
        node.stream().distinct().limit(SERVERS_MAX).map(Ipv4::toString).toList(), all);
  }
}
