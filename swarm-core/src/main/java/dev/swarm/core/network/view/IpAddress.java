package dev.swarm.core.network.view;

import dev.swarm.core.net.IpLiteral;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/** An IPv4 or IPv6 address. {@code toString} returns the form that iproute2 and nftables print. */
public sealed interface IpAddress permits Ipv4, Ipv6 {
  /** Numeric order, with IPv4 addresses first. */
  static int compare(IpAddress first, IpAddress second) {
    return switch (first) {
      case Ipv4 a -> second instanceof Ipv4 b ? a.compareTo(b) : -1;
      case Ipv6 a -> second instanceof Ipv6 b ? a.compareTo(b) : 1;
    };
  }

  /** Parses an address literal without brackets or a zone. Never resolves a name. */
  static Optional<IpAddress> parse(String text) {
    if (text.indexOf(':') < 0) {
      return Ipv4.parse(text).map(IpAddress.class::cast);
    }
    if (text.startsWith("[") || text.contains("%")) {
      return Optional.empty();
    }
    return IpLiteral.parse(text).flatMap(address -> of(address.getAddress()));
  }

  /** Reads 4 or 16 bytes in network order. An IPv4-mapped address yields its IPv4 address. */
  static Optional<IpAddress> of(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    if (bytes.length == Integer.BYTES) {
      return Optional.of(new Ipv4(buffer.getInt()));
    }
    if (bytes.length != Ipv6.BYTES) {
      return Optional.empty();
    }
    long high = buffer.getLong();
    long low = buffer.getLong();
    boolean mapped = high == 0 && low >>> Integer.SIZE == 0xffff;
    return Optional.of(mapped ? new Ipv4((int) low) : new Ipv6(high, low));
  }

  /** Converts a JDK address, dropping its zone. */
  static IpAddress of(InetAddress address) {
    return of(address.getAddress()).orElseThrow();
  }

  /** The 4 or 16 bytes of the address, in network order. */
  byte[] bytes();

  /** Whether this is a unicast address that other machines can send to. */
  boolean isHost();

  default boolean sameFamily(IpAddress other) {
    return this instanceof Ipv4 == other instanceof Ipv4;
  }

  default InetAddress toInetAddress() {
    return InetAddress.ofLiteral(toString());
  }
}
