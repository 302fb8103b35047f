package dev.swarm.core.install.setup;

import dev.swarm.core.net.AddressScope;
import dev.swarm.core.net.Subnet;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A host's addresses, and the destinations of its routes without the default route. */
public record HostNetwork(List<Entry> addresses, List<Entry> routes) {
  private static final Pattern ADDRESS = Pattern.compile("\\d+: (\\S+)\\s+inet6? (\\S+).*");
  private static final Pattern ROUTE = Pattern.compile("(\\S+) (?:.* )?dev (\\S+).*");

  /** The bridges of containers and virtual machines, which other hosts cannot reach. */
  private static final Pattern LOCAL_DEVICE =
      Pattern.compile("lo|docker.*|br-[0-9a-f]{12}|(swing|podman|cni|virbr|lx[cd]br|incusbr)\\d+");

  /** Shorter prefixes are catch-alls, such as a VPN's 0.0.0.0/1. */
  private static final int ROUTE_BITS_MIN = 8;

  /** An address or a route of a network interface. */
  public record Entry(String device, String ip, Subnet subnet) {
    private static Stream<Entry> parse(String device, String text) {
      return Subnet.parse(text)
          .or(() -> Subnet.single(text))
          .map(subnet -> new Entry(device, text.split("/", 2)[0], subnet))
          .stream();
    }
  }

  /** Parses the lines of {@code ip -o address} and {@code ip -o route}. */
  public static HostNetwork parse(List<String> addresses, List<String> routes) {
    return new HostNetwork(
        addresses.stream()
            .filter(line -> !line.contains(" temporary "))
            .map(ADDRESS::matcher)
            .filter(Matcher::matches)
            .flatMap(line -> Entry.parse(line.group(1), line.group(2)))
            .toList(),
        routes.stream()
            .map(ROUTE::matcher)
            .filter(Matcher::matches)
            .flatMap(line -> Entry.parse(line.group(2), line.group(1)))
            .filter(route -> route.subnet.bits() >= ROUTE_BITS_MIN)
            .toList());
  }

  /** Returns the addresses that other hosts may reach, IPv4 first. */
  List<Entry> external() {
    return addresses.stream()
        .filter(address -> !LOCAL_DEVICE.matcher(address.device).matches())
        .filter(address -> !address.ip.startsWith("169.254.") && !address.ip.startsWith("fe80:"))
        .sorted(Comparator.comparing(address -> !address.subnet.isIpv4()))
        .toList();
  }

  /** Whether {@code ip} is on an address's network. Routes count, because some clouds use /32. */
  boolean reaches(Entry from, String ip) {
    if (addresses.stream().anyMatch(own -> own.ip.equals(ip))) {
      return false;
    }
    return from.subnet.find(ip).isPresent()
        || (AddressScope.isPrivate(from.ip) == AddressScope.isPrivate(ip)
            && routes.stream()
                .filter(route -> route.device.equals(from.device))
                .filter(route -> route.subnet.isIpv4() == from.subnet.isIpv4())
                .anyMatch(route -> route.subnet.find(ip).isPresent()));
  }

  boolean hasPublicIpv4(String device) {
    return external().stream()
        .anyMatch(own ->
            own.device.equals(device) && own.subnet.isIpv4() && !AddressScope.isPrivate(own.ip));
  }

  boolean overlaps(Subnet subnet) {
    return Stream.concat(addresses.stream(), routes.stream())
        .anyMatch(entry -> entry.subnet.overlaps(subnet));
  }
}
