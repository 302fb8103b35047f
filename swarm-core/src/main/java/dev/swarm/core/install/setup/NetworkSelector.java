package dev.swarm.core.install.setup;

import dev.swarm.core.install.setup.HostNetwork.Entry;
import dev.swarm.core.net.AddressScope;
import dev.swarm.core.net.Subnet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses the addresses that nodes advertise, and the address pool of overlay networks. */
final class NetworkSelector {
  private NetworkSelector() {}

  /** Returns the host's first address on one of the interfaces or subnets. */
  static Optional<String> named(HostNetwork host, List<String> interfaces) {
    return interfaces.stream()
        .flatMap(name -> host.external().stream().filter(address -> matches(address, name)))
        .map(Entry::ip)
        .findFirst();
  }

  private static boolean matches(Entry address, String name) {
    return address.device().equals(name)
        || Subnet.parse(name).flatMap(subnet -> subnet.find(address.ip())).isPresent();
  }

  /** Returns the host's address on a manager's network. */
  static Optional<String> towards(HostNetwork host, SwarmFacts swarm) {
    return host.external().stream()
        .filter(own -> swarm.managers().stream().anyMatch(to -> host.reaches(own, to.managerIp())))
        .map(Entry::ip)
        .findFirst();
  }

  /** Returns the networks that could connect all hosts, each as the hosts' addresses. */
  static List<List<String>> candidates(List<HostNetwork> hosts) {
    HostNetwork first = hosts.getFirst();
    Map<String, List<String>> byDevice = new LinkedHashMap<>();
    for (Entry address : first.external()) {
      if (AddressScope.isPrivate(address.ip())) {
        neighbors(hosts, address).ifPresent(all -> byDevice.putIfAbsent(address.device(), all));
      }
    }
    // A private address on the public interface may only serve the provider's floating IPs.
    if (!byDevice.keySet().stream().allMatch(first::hasPublicIpv4)) {
      byDevice.keySet().removeIf(first::hasPublicIpv4);
    }
    return byDevice.isEmpty() ? routed(hosts).stream().toList() : List.copyOf(byDevice.values());
  }

  private static Optional<List<String>> neighbors(List<HostNetwork> hosts, Entry start) {
    List<String> addresses = new ArrayList<>(List.of(start.ip()));
    for (HostNetwork host : hosts.subList(1, hosts.size())) {
      host.external().stream()
          .filter(own -> !addresses.contains(own.ip()))
          .filter(own -> host.reaches(own, start.ip()) && hosts.getFirst().reaches(start, own.ip()))
          .findFirst()
          .ifPresent(own -> addresses.add(own.ip()));
    }
    return addresses.size() == hosts.size() ? Optional.of(addresses) : Optional.empty();
  }

  /** Hosts with one interface each leave no choice, if their addresses are of one kind. */
  private static Optional<List<String>> routed(List<HostNetwork> hosts) {
    if (hosts.stream().anyMatch(host -> countDistinct(host.external(), Entry::device) != 1)) {
      return Optional.empty();
    }
    List<Entry> addresses = hosts.stream().map(host -> host.external().getFirst()).toList();
    boolean usable =
        countDistinct(addresses, Entry::ip) == hosts.size()
            && countDistinct(addresses, each -> AddressScope.isPrivate(each.ip())) == 1
            && countDistinct(addresses, each -> each.subnet().isIpv4()) == 1;
    return usable ? Optional.of(addresses.stream().map(Entry::ip).toList()) : Optional.empty();
  }

  private static long countDistinct(List<Entry> addresses, Function<Entry, Object> property) {
    return addresses.stream().map(property).distinct().count();
  }

  /**
   * Returns a pool that no host has an address in or a route to. The search starts at 10.80.0.0,
   * because later hosts are likely to be near 10.0.0.0. It omits the ranges of Docker's bridges.
   */
  static Optional<Subnet> pool(List<HostNetwork> hosts) {
    return Stream.concat(
            IntStream.range(0, 64).mapToObj(i -> "10." + (80 + 4 * i) % 256 + ".0.0/14"),
            Stream.of("172.16.0.0/16", "198.18.0.0/15"))
        .map(text -> Subnet.parse(text).orElseThrow())
        .filter(pool -> hosts.stream().noneMatch(host -> host.overlaps(pool)))
        .findFirst();
  }
}
