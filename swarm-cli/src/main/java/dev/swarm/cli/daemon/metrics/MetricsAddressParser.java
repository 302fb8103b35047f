package dev.swarm.cli.daemon.metrics;

import dev.swarm.core.net.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/** Parses the value of {@code --metrics-addr}. */
public final class MetricsAddressParser {
  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

  private MetricsAddressParser() {}

  /**
   * Parses {@code HOST:PORT}, or {@code :PORT} for all interfaces, like dockerd. A bare port, which
   * dockerd rejects, means loopback.
   *
   * @throws IllegalArgumentException if the address is invalid
   */
  public static InetSocketAddress parse(String text) {
    try {
      String full = PORT.matcher(text).matches() ? "127.0.0.1:" + text : text;
      HostPort read = HostPort.parse(full, 1);
      if (!HostPort.parse(full, 2).equals(read)) { // the default port was used
        throw new IllegalArgumentException("has no port");
      }
      return read.host().isEmpty()
          ? new InetSocketAddress(read.port())
          : new InetSocketAddress(InetAddress.getByName(read.host()), read.port());
    } catch (IllegalArgumentException | UnknownHostException e) {
      String why =
          e instanceof UnknownHostException ? "is not an address of this machine" : e.getMessage();
      throw new IllegalArgumentException(
          "--metrics-addr "
              + HostPort.excerpt(text)
              + " "
              + why
              + ": use 127.0.0.1:9323, or :9323 for all interfaces",
          e);
    }
  }
}
