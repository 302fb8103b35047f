package dev.swarm.core.gossip;

import dev.swarm.core.network.IpAddress;
import dev.swarm.core.network.Ipv4;
import java.util.Optional;

/** Where a member listens, for datagrams and for streams. */
public record MemberAddress(IpAddress ip, int port) implements Comparable<MemberAddress> {
  /** The one port that stock engines listen on. */
  public static final int PORT = 7946;

  private static final int PORT_MAX = 65_535;

  /** Of a machine, at the usual port. */
  public static MemberAddress at(IpAddress ip) {
    return new MemberAddress(ip, PORT);
  }

  /** Absent if it is none that anybody could listen at. */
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
