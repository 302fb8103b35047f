package dev.swarm.worker.network.dns;

import dev.swarm.core.net.IpLiteral;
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
    return IpLiteral.parse(text.strip())
        .map(ip -> new InetSocketAddress(ip, DnsListener.PORT))
        .stream();
  }
}
