package dev.swarm.cli.connection;

import dev.swarm.core.net.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The address of a daemon: a Unix socket, a TCP address, a host for SSH, or several managers.
 *
 * <p>Uses virtual methods because a pattern switch generates a class on first use. The AOT cache
 * cannot store that class, and generating it took longer than a request to the daemon.
 */
public sealed interface Endpoint
    permits Endpoint.Unix,
        Endpoint.Tcp,
        TlsEndpoint,
        InheritedTlsEndpoint,
        SshEndpoint,
        FailoverEndpoint {
  String DEFAULT = "unix:///var/run/swarm.sock";

  record Unix(Path path) implements Endpoint {
    @Override
    public HttpConnection open(Duration timeout) throws IOException {
      return HttpConnection.open(
          this, () -> Link.connect(channel(), UnixDomainSocketAddress.of(path), timeout));
    }

    private static SocketChannel channel() throws IOException {
      try {
        return SocketChannel.open(StandardProtocolFamily.UNIX);
      } catch (UnsupportedOperationException e) {
        throw new SocketException("this system has no Unix sockets");
      }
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
    public HttpConnection open(Duration timeout) throws IOException {
      return HttpConnection.open(
          this,
          () ->
              Link.connect(
                  SocketChannel.open(), new InetSocketAddress(at.host(), at.port()), timeout));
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

  /**
   * Connects to the daemon.
   *
   * @throws DaemonUnreachableException if the connection fails
   */
  HttpConnection open(Duration timeout) throws IOException;

  String hostHeader();

  /** Whether the daemon is reached over TLS or SSH, or is one of several managers. */
  default boolean isRemote() {
    return false;
  }

  /** Whether a connection may cost a login, and with it a prompt. */
  default boolean usesSsh() {
    return false;
  }

  /** Returns how many other managers can take over from one that fails. */
  default int alternatives() {
    return 0;
  }

  /** Returns the only host, without the check of its swarm's identity. */
  default Endpoint direct() {
    return this;
  }

  /** Checks with a harmless request whether an idle connection still works. */
  default boolean isUsable(HttpConnection connection) {
    return connection.passes(HttpConnection.PING, Duration.ofSeconds(10));
  }

  /** Makes the next connection try another manager first, if there is one. */
  default void avoid(HttpConnection failed) {}

  /**
   * Parses {@code unix:///path}, {@code /path}, {@code tcp://host:port} or {@code
   * ssh://[user@]host[:port][/socket]}.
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
    if (text.startsWith("ssh://")) {
      try {
        return SshEndpoint.parse(text);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(invalid(text).getMessage(), e);
      }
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
        "invalid host \""
            + text
            + "\": use unix:///path/to/socket, tcp://host:port or"
            + " ssh://[user@]host[:port][/socket]");
  }
}
