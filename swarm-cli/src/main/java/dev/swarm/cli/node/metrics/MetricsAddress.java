package dev.swarm.cli.node.metrics;

import dev.swarm.core.net.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/** Reads {@code --metrics-addr}. */
public final class MetricsAddress {
  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

  private MetricsAddress() {}

  /**
   * As dockerd has it: {@code HOST:PORT}, and {@code :PORT} for every address of the machine. A
   * port alone, which dockerd refuses, is one on loopback.
   *
   * @throws IllegalArgumentException in a sentence for the user
   */
  public static InetSocketAddress parse(String text) {
    try {
      String full = PORT.matcher(text).matches() ? "127.0.0.1:" + text : text;
      HostPort read = HostPort.parse(full, 1);
      if (!HostPort.parse(full, 2).equals(read)) { // there is no default to fall back on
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
