package dev.swarm.core.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses IP addresses, and never queries DNS. It accepts what {@code InetAddress.ofLiteral}, which
 * Java 21 lacks, accepts: also {@code 10.1} for 10.0.0.1, brackets, and a scope such as {@code
 * %eth0}.
 */
public final class IpLiteral {
  private static final Pattern IPV4 = Pattern.compile("(?=.{1,15}$)[0-9]+(\\.[0-9]+){0,3}");

  private IpLiteral() {}

  public static Optional<InetAddress> parse(String text) {
    try {
      if (text.indexOf(':') < 0) {
        return IPV4.matcher(text).matches() ? ipv4(text.split("\\.")) : Optional.empty();
      }
      // The JDK rejects anything in brackets that is not an IPv6 address, without a lookup.
      return Optional.of(InetAddress.getByName(text.startsWith("[") ? text : "[" + text + "]"));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  /** Parses an address, and throws {@link IllegalArgumentException} if it is invalid. */
  public static InetAddress of(String text) {
    return parse(text)
        .orElseThrow(() -> new IllegalArgumentException("not an IP address: " + text));
  }

  /** The last part fills all remaining bytes. */
  private static Optional<InetAddress> ipv4(String[] parts) throws UnknownHostException {
    long address = 0;
    for (int i = 0; i < parts.length; i++) {
      int bits = i < parts.length - 1 ? Byte.SIZE : Integer.SIZE - i * Byte.SIZE;
      long part = Long.parseLong(parts[i]);
      if (part >> bits != 0) {
        return Optional.empty();
      }
      address = address << bits | part;
    }
    return Optional.of(
        InetAddress.getByAddress(ByteBuffer.allocate(Integer.BYTES).putInt((int) address).array()));
  }
}
