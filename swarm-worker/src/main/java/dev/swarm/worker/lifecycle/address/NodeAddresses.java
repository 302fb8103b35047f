package dev.swarm.worker.lifecycle.address;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.UnavailableException;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Resolves addresses that are given as a host or an interface name, with an optional port. */
public final class NodeAddresses {
  private NodeAddresses() {}

  public static String hostname() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).trim();
    } catch (IOException notLinux) {
      try {
        return InetAddress.getLocalHost().getHostName();
      } catch (UnknownHostException e) {
        return "localhost";
      }
    }
  }

  public static InetSocketAddress listen(String text) {
    HostPort parts = parse(text, HostPort.SWARM_PORT);
    InetAddress address = parts.host().isEmpty() ? any() : resolve(parts.host());
    return new InetSocketAddress(address, parts.port());
  }

  /** Validates that {@code text} is empty, a resolvable host or the name of a network interface. */
  public static void check(String text) {
    if (text.isEmpty()) {
      return;
    }
    String host = parse(text, HostPort.SWARM_PORT).host();
    if (!host.isEmpty() && !isInterface(host)) {
      var _ = resolve(host);
    }
  }

  /** Whether {@code text} is an interface's name, with an optional port. */
  public static boolean namesInterface(String text) {
    return isInterface(parse(text, HostPort.SWARM_PORT).host());
  }

  /** Returns each interface's addresses, except link-local ones; empty if they cannot be read. */
  public static Map<String, List<IpAddress>> byInterface() {
    Map<String, List<IpAddress>> found = new HashMap<>();
    try {
      for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
        found.put(
            each.getName(),
            each.inetAddresses()
                .filter(one -> !one.isLinkLocalAddress())
                .map(IpAddress::of)
                .toList());
      }
    } catch (SocketException e) {
      return Map.of();
    }
    return found;
  }

  private static boolean isInterface(String name) {
    try {
      return NetworkInterface.getByName(name) != null;
    } catch (SocketException e) {
      return false;
    }
  }

  private static InetAddress any() {
    return new InetSocketAddress(0).getAddress();
  }

  /**
   * Resolves the advertise address to host:port. Empty {@code text} selects the listen address, or
   * the machine's only address if the listen address is a wildcard.
   */
  public static String advertise(String text, InetSocketAddress listen) {
    if (!text.isEmpty()) {
      HostPort parts = parse(text, listen.getPort());
      return format(resolve(parts.host()), parts.port());
    }
    if (!listen.getAddress().isAnyLocalAddress()) {
      return format(listen.getAddress(), listen.getPort());
    }
    return format(onlyAddress(), listen.getPort());
  }

  /**
   * Resolves the address to which other nodes send overlay traffic.
   *
   * @param text an address or an interface; empty for the advertised one
   * @param advertise host:port, or empty if that is not known yet
   */
  public static String dataPath(String text, String advertise) {
    if (!text.isEmpty()) {
      return resolve(text).getHostAddress();
    }
    return advertise.isEmpty() ? "" : HostPort.manager(advertise).host();
  }

  private static HostPort parse(String text, int fallback) {
    try {
      return HostPort.parse(text, fallback);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException("'" + HostPort.excerpt(text) + "' " + e.getMessage());
    }
  }

  private static String format(InetAddress address, int port) {
    return new HostPort(address.getHostAddress(), port).toString();
  }

  private static InetAddress resolve(String host) {
    try {
      NetworkInterface byName = NetworkInterface.getByName(host);
      if (byName != null) {
        return onlyAddress(byName);
      }
      return InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      throw new InvalidRequestException(
          "'" + host + "' is neither an address of this machine nor the name of an interface");
    } catch (SocketException e) {
      throw new UnavailableException("cannot list the network interfaces: " + e.getMessage());
    }
  }

  private static InetAddress onlyAddress(NetworkInterface of) {
    List<InetAddress> found = preferIpv4(Collections.list(of.getInetAddresses()));
    if (found.size() != 1) {
      throw new InvalidRequestException(
          "interface "
              + of.getName()
              + " has "
              + found.size()
              + " usable addresses: specify an IP address instead");
    }
    return found.getFirst();
  }

  /** Returns the IPv4 addresses or, if there are none, the routable IPv6 addresses. */
  static List<InetAddress> preferIpv4(List<InetAddress> addresses) {
    List<InetAddress> ipv4 = addresses.stream().filter(Inet4Address.class::isInstance).toList();
    // The conversion drops the zone that the JDK adds to an interface's addresses.
    return ipv4.isEmpty()
        ? addresses.stream()
            .map(IpAddress::of)
            .filter(IpAddress::isHost)
            .map(IpAddress::toInetAddress)
            .toList()
        : ipv4;
  }

  private static InetAddress onlyAddress() {
    List<InetAddress> candidates = new ArrayList<>();
    Map<IpAddress, String> interfaces = new HashMap<>();
    try {
      for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (!each.isUp() || each.isLoopback() || each.getName().startsWith("docker")) {
          continue;
        }
        for (InetAddress address : Collections.list(each.getInetAddresses())) {
          if (!address.isLinkLocalAddress()) {
            candidates.add(address);
            interfaces.put(IpAddress.of(address), each.getName());
          }
        }
      }
    } catch (SocketException e) {
      throw new UnavailableException("cannot list the network interfaces: " + e.getMessage());
    }
    List<InetAddress> found = preferIpv4(candidates);
    List<String> named =
        found.stream()
            .map(IpAddress::of)
            .map(address -> address + " on interface " + interfaces.get(address))
            .toList();
    return switch (found.size()) {
      case 1 -> found.getFirst();
      case 0 ->
          throw new InvalidRequestException(
              "could not find the system's IP address - specify one with --advertise-addr");
      default ->
          throw new InvalidRequestException(
              "could not choose an IP address to advertise since this system has multiple addresses"
                  + " ("
                  + String.join(", ", named)
                  + ") - specify one with --advertise-addr");
    };
  }
}
