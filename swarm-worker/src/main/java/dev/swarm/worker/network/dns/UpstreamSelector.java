package dev.swarm.worker.network.dns;

import dev.swarm.core.network.dns.Answer.Elsewhere;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.network.NamespaceSockets;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects the upstream DNS servers for a container's query, as Docker's embedded resolver does. It
 * prefers the container's configured servers, then the engine's, then the host's. Normally the
 * host's servers are queried from the host's network namespace, and the others from the
 * container's.
 */
final class UpstreamSelector {
  private static final int SERVERS_MAX = 3;
  private static final Ipv4 EMBEDDED_RESOLVER = Ipv4.of("127.0.0.11");

  private final ConfiguredServers configured;
  private final DnsDefaults defaults;
  private final Predicate<Ipv4> isOwnAddress;

  /**
   * An upstream DNS server, by default queried from the host's namespace.
   *
   * @param network if present, query from this overlay network's namespace
   * @param container if present, query from this container namespace
   */
  record Server(InetSocketAddress address, Optional<String> network, Optional<Path> container) {
    Server(InetSocketAddress address, Optional<String> network) {
      this(address, network, Optional.empty());
    }
  }

  /**
   * Creates a selector. {@code isOwnAddress} matches the addresses of the daemon's own resolver.
   */
  UpstreamSelector(
      ConfiguredServers configured, DnsDefaults defaults, Predicate<Ipv4> isOwnAddress) {
    this.configured = configured;
    this.defaults = defaults;
    this.isOwnAddress = isOwnAddress;
  }

  /** Returns up to three upstream DNS servers for the query, in order of preference. */
  List<Server> of(Elsewhere query) {
    List<InetSocketAddress> servers = withoutLoops(configured.of(query.network(), query.asking()));
    if (servers.isEmpty()) {
      servers = withoutLoops(defaults.engineServers());
    }
    if (!servers.isEmpty()) {
      Optional<Path> namespace = namespace(query);
      return namespace.isPresent()
          ? fromContainer(servers.stream(), namespace)
          : fromOutside(servers, query);
    }
    Stream<InetSocketAddress> host = defaults.hostServers().stream().limit(SERVERS_MAX);
    if (query.hasWayOut()) {
      return host.map(address -> new Server(address, Optional.empty())).toList();
    }
    // All of the container's overlays are internal. A query from its own namespace leaves the node
    // only if the container is also on a network with external access, such as a local bridge.
    Optional<Path> namespace = namespace(query);
    return namespace.isPresent()
        ? fromContainer(
            host.filter(address -> !address.getAddress().isLoopbackAddress())
                .filter(address -> !isLoop(address)),
            namespace)
        : List.of();
  }

  /**
   * Drops the swarm's and Docker's own resolvers, to avoid forwarding loops. A recreated container
   * may list them as DNS servers.
   */
  private List<InetSocketAddress> withoutLoops(List<InetSocketAddress> servers) {
    return servers.stream().filter(address -> !isLoop(address)).limit(SERVERS_MAX).toList();
  }

  private boolean isLoop(InetSocketAddress server) {
    return ipv4(server).filter(isOwnAddress.or(EMBEDDED_RESOLVER::equals)).isPresent();
  }

  private Optional<Path> namespace(Elsewhere query) {
    return namespace(query.network(), query.asking());
  }

  /** Returns a container's network namespace, as this process can enter it. */
  Optional<Path> namespace(String network, Ipv4 container) {
    return configured
        .namespace(network, container)
        .flatMap(path ->
            NamespaceSockets.isNamespace(path)
                ? Optional.of(path)
                : defaults.engineFile(path).filter(NamespaceSockets::isNamespace));
  }

  private static List<Server> fromContainer(
      Stream<InetSocketAddress> servers, Optional<Path> namespace) {
    return servers.map(address -> new Server(address, Optional.empty(), namespace)).toList();
  }

  /** Selects the DNS servers that can be queried without entering the container's namespace. */
  private static List<Server> fromOutside(List<InetSocketAddress> servers, Elsewhere query) {
    return servers.stream()
        .map(address -> new Server(address, ipv4(address).flatMap(query::networkOf)))
        .filter(server -> server.network().isPresent() || query.hasWayOut())
        .toList();
  }

  private static Optional<Ipv4> ipv4(InetSocketAddress server) {
    return Ipv4.parse(server.getAddress().getHostAddress());
  }
}
