package dev.swarm.host.net;

import dev.swarm.core.net.Subnet;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the IPv4 networks of this host's interfaces and routes. */
public final class HostNetworks {
  public static final int COUNT_MAX = 32;

  /** The shortest route prefix listed. Shorter ones are catch-alls, such as a VPN's 0.0.0.0/1. */
  private static final int ROUTE_BITS_MIN = 9;

  private static final Path ROUTES = Path.of("/proc/net/route");

  /** Lists all routing tables, but without the routes' interfaces. */
  private static final Path ALL_TABLES = Path.of("/proc/net/fib_trie");

  private static final Pattern TRIE_ADDRESS = Pattern.compile("\\s*\\|-- ([0-9.]+)");
  private static final Pattern TRIE_ROUTE = Pattern.compile("\\s*(/\\d+) \\S+ UNICAST.*");

  /** Matches loopback and the interfaces of the container engine and Swarm. */
  private static final Pattern IGNORED =
      Pattern.compile("lo|docker0|docker_gwbridge|br-[0-9a-f]{12}|swing0|podman\\d+");

  private static final Subnet LINK_LOCAL = Subnet.parse("169.254.0.0/16").orElseThrow();

  private HostNetworks() {}

  /**
   * Returns up to 32 IPv4 subnets of this machine in CIDR notation: first its interface addresses,
   * such as {@code 10.0.0.7/24}, then the destinations in all its routing tables. A part that
   * cannot be read is omitted.
   */
  public static List<String> current() {
    return of(interfaceAddresses(), lines(ROUTES), lines(ALL_TABLES));
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException notLinux) {
      return List.of();
    }
  }

  static List<String> of(List<String> addresses, List<String> mainTable, List<String> allTables) {
    List<Subnet> networks = new ArrayList<>();
    addresses.stream().sorted().flatMap(text -> Subnet.parse(text).stream()).forEach(networks::add);
    List<Subnet> routes =
        Stream.concat(mainTable.stream().flatMap(HostNetworks::destination), otherTables(allTables))
            .filter(route -> route.bits() >= ROUTE_BITS_MIN)
            .sorted(Comparator.comparingInt(Subnet::bits).thenComparing(Subnet::first))
            .toList();
    for (Subnet route : routes) {
      if (networks.size() < COUNT_MAX && networks.stream().noneMatch(n -> n.contains(route))) {
        networks.add(route);
      }
    }
    return networks.stream()
        .filter(network -> !LINK_LOCAL.contains(network))
        .limit(COUNT_MAX)
        .map(Subnet::text)
        .toList();
  }

  private static List<String> interfaceAddresses() {
    List<String> addresses = new ArrayList<>();
    try {
      for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
        for (InterfaceAddress address : device.getInterfaceAddresses()) {
          if (address.getAddress() instanceof Inet4Address ip
              && !IGNORED.matcher(device.getName()).matches()) {
            addresses.add(ip.getHostAddress() + "/" + address.getNetworkPrefixLength());
          }
        }
      }
    } catch (IOException noInterfaces) {
      return List.of();
    }
    return addresses;
  }

  private static Stream<Subnet> destination(String route) {
    String[] columns = route.strip().split("\\s+", -1);
    if (columns.length < 8
        || IGNORED.matcher(columns[0]).matches()
        || !(columns[1] + columns[7]).matches("[0-9A-F]{16}")) {
      return Stream.empty();
    }
    int raw = Integer.parseUnsignedInt(columns[1], 16);
    int address = ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? raw : Integer.reverseBytes(raw);
    int bits = Integer.bitCount(Integer.parseUnsignedInt(columns[7], 16));
    String text =
        (address >>> 24)
            + "."
            + (address >> 16 & 255)
            + "."
            + (address >> 8 & 255)
            + "."
            + (address & 255)
            + "/"
            + bits;
    return Subnet.parse(text).stream();
  }

  /** Returns the destinations in the numbered tables, such as Tailscale's table 52. */
  private static Stream<Subnet> otherTables(List<String> allTables) {
    Stream.Builder<Subnet> destinations = Stream.builder();
    boolean numbered = false;
    String address = "";
    for (String line : allTables) {
      if (!line.startsWith(" ")) {
        numbered = line.startsWith("Id ");
      } else if (numbered) {
        Matcher leaf = TRIE_ADDRESS.matcher(line);
        Matcher route = TRIE_ROUTE.matcher(line);
        if (leaf.matches()) {
          address = leaf.group(1);
        } else if (route.matches()) {
          Subnet.parse(address + route.group(1)).ifPresent(destinations::add);
        }
      }
    }
    return destinations.build();
  }
}
