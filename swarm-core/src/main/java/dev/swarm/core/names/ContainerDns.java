package dev.swarm.core.names;

import dev.swarm.core.network.Ipv4;
import java.util.ArrayList;
import java.util.List;

/**
 * How an engine is told to have a container's names resolved by its node. The engine puts a
 * resolver of its own between, which passes on no name without a dot once {@code ndots} is given,
 * whatever its value: it would hide the names of services, so engines never see that option.
 *
 * @param servers the node's own addresses on the container's networks
 * @param options never none, or the engine would take the host's, {@code ndots} among them
 */
public record ContainerDns(List<String> servers, List<String> options) {
  private static final int SERVERS_MAX = 3; // resolvers ask no more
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
   * For a container with these options of its own.
   *
   * @param node its own addresses on the container's networks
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
