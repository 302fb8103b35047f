package dev.swarm.worker.network.dns;

import dev.swarm.core.network.view.Ipv4;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Looks up a container's configured DNS servers, given a swarm network ID and the container's IP
 * address on that network. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface ConfiguredServers {
  /** Returns the container's {@code --dns} servers; empty if it has none. */
  List<InetSocketAddress> of(String network, Ipv4 container);

  /** Returns the container's network namespace file, as Docker Engine sees it, if known. */
  default Optional<Path> namespace(String network, Ipv4 container) {
    return Optional.empty();
  }

  static ConfiguredServers from(
      BiFunction<String, Ipv4, List<String>> servers,
      BiFunction<String, Ipv4, Optional<Path>> namespaces) {
    return new ConfiguredServers() {
      @Override
      public List<InetSocketAddress> of(String network, Ipv4 container) {
        return DnsSettings.of(servers.apply(network, container), List.of()).servers();
      }

      @Override
      public Optional<Path> namespace(String network, Ipv4 container) {
        return namespaces.apply(network, container);
      }
    };
  }
}
