package dev.swarm.core.net;

import java.net.InetAddress;
import java.util.Optional;

/** Parses IP addresses, and never queries DNS. */
public final class IpLiteral {
  private IpLiteral() {}

  /** Also accepts {@code 10.1} for 10.0.0.1, brackets, and a scope such as {@code %eth0}. */
  public static Optional<InetAddress> parse(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
