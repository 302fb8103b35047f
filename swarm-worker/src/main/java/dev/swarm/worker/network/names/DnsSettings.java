package dev.swarm.worker.network.names;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;

/** Upstream DNS servers and resolv.conf options, as the host or the engine configures them. */
record DnsSettings(List<InetSocketAddress> servers, List<String> options) {
  static final DnsSettings NONE = new DnsSettings(List.of(), List.of());

  DnsSettings {
    servers = List.copyOf(servers);
    options = List.copyOf(options);
  }

  /** Skips servers that are not IP addresses. */
  static DnsSettings of(List<String> servers, List<String> options) {
    return new DnsSettings(servers.stream().flatMap(DnsSettings::address).toList(), options);
  }

  private static Stream<InetSocketAddress> address(String text) {
    try {
      return Stream.of(
          new InetSocketAddress(InetAddress.ofLiteral(text.strip()), DnsListener.PORT));
    } catch (IllegalArgumentException e) {
      return Stream.empty();
    }
  }
}
