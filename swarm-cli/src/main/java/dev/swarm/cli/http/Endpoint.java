package dev.swarm.cli.http;

import dev.swarm.core.net.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * The address of a daemon: a Unix socket or a TCP address.
 *
 * <p>Uses virtual methods because a pattern switch generates a class on first use. The AOT cache
 * cannot store that class, and generating it took longer than a request to the daemon.
 */
public sealed interface Endpoint {
  String DEFAULT = "unix:///var/run/swarm.sock";

  record Unix(Path path) implements Endpoint {
    @Override
    public SocketChannel channel() throws IOException {
      return SocketChannel.open(StandardProtocolFamily.UNIX);
    }

    @Override
    public SocketAddress address() {
      return UnixDomainSocketAddress.of(path);
    }

    @Override
    public String hostHeader() {
      return "swarm";
    }

    @Override
    public String toString() {
      return "unix://" + path;
    }
  }

  /** A TCP address, without TLS. */
  record Tcp(HostPort at) implements Endpoint {
    @Override
    public SocketChannel channel() throws IOException {
      return SocketChannel.open();
    }

    @Override
    public SocketAddress address() {
      return new InetSocketAddress(at.host(), at.port());
    }

    @Override
    public String hostHeader() {
      return at.toString();
    }

    @Override
    public String toString() {
      return "tcp://" + at;
    }
  }

  SocketChannel channel() throws IOException;

  /** Returns the socket address, resolving the host name if there is one. */
  SocketAddress address();

  String hostHeader();

  /**
   * Parses {@code unix:///path}, {@code /path} or {@code tcp://host:port}.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  static Endpoint parse(String text) {
    if (text.startsWith("unix://")) {
      return unix(text.substring("unix://".length()), text);
    }
    if (text.startsWith("/")) {
      return unix(text, text);
    }
    if (text.startsWith("tcp://")) {
      return tcp(text.substring("tcp://".length()), text);
    }
    throw invalid(text);
  }

  private static Endpoint unix(String path, String text) {
    if (path.isEmpty()) {
      throw invalid(text);
    }
    try {
      return new Unix(Path.of(path));
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException(invalid(text).getMessage(), e);
    }
  }

  private static Endpoint tcp(String address, String text) {
    String plain = address.endsWith("/") ? address.substring(0, address.length() - 1) : address;
    try {
      return new Tcp(HostPort.exact(plain));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(invalid(text).getMessage(), e);
    }
  }

  private static IllegalArgumentException invalid(String text) {
    return new IllegalArgumentException(
        "invalid host \"" + text + "\": use unix:///path/to/socket or tcp://host:port");
  }
}
