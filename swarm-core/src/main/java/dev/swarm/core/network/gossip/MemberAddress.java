package dev.swarm.core.network.gossip;

import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import java.util.Optional;

/** The IP address and port on which a gossip member listens, for both UDP and TCP. */
public record MemberAddress(IpAddress ip, int port) implements Comparable<MemberAddress> {
  /** Docker Engine's fixed gossip port. */
  public static final int PORT = 7946;

  private static final int PORT_MAX = 65_535;

  public static MemberAddress at(IpAddress ip) {
    return new MemberAddress(ip, PORT);
  }

  /** Parses a received IP address and port; empty if either is invalid. */
  static Optional<MemberAddress> read(byte[] ip, long port) {
    if (port < 1 || port > PORT_MAX) {
      return Optional.empty();
    }
    return IpAddress.of(ip).map(address -> new MemberAddress(address, (int) port));
  }

  byte[] ipBytes() {
    return ip.bytes();
  }

  @Override
  public int compareTo(MemberAddress other) {
    int order = IpAddress.compare(ip, other.ip);
    return order != 0 ? order : Integer.compare(port, other.port);
  }

  @Override
  public String toString() {
    return (ip instanceof Ipv4 ? ip.toString() : "[" + ip + "]") + ":" + port;
  }
}
