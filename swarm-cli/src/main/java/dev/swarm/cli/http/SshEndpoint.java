package dev.swarm.cli.http;

import dev.swarm.core.adopt.ShellWords;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.text.Printable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A daemon that is reached through the system's ssh. Without a tunnel, ssh runs {@code swarm system
 * dial-stdio}, so the account needs access to the daemon's socket, or passwordless sudo, and is an
 * administrator.
 *
 * @param executable the ssh executable
 * @param socket the path of the daemon's socket on the host
 * @param identity a private key file; empty for ssh's default
 */
public record SshEndpoint(
    String executable, SshTarget target, String socket, Optional<Tunnel> tunnel, String identity)
    implements Endpoint {
  private static final String SCHEME = "ssh://";
  public static final String SOCKET = DEFAULT.substring("unix://".length());

  /** Long enough for a user to answer the prompts of ssh. */
  private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(2);

  public SshEndpoint(String executable, SshTarget target, String socket, Optional<Tunnel> tunnel) {
    this(executable, target, socket, tunnel, "");
  }

  /** TLS to a port on the host's loopback address, which needs no privileges on the host. */
  public record Tunnel(int port, ClientTls tls) {
    HostPort at() {
      return new HostPort("127.0.0.1", port);
    }
  }

  /** Parses {@code ssh://[user@]host[:port][/socket]}. */
  static Endpoint parse(String text) {
    int slash = text.indexOf('/', SCHEME.length());
    String path = slash < 0 ? "" : text.substring(slash);
    if (!Printable.of(path).equals(path)) {
      throw new IllegalArgumentException("the path contains a control character");
    }
    SshTarget target = SshTarget.parse(text.substring(0, text.length() - path.length()));
    return new SshEndpoint("ssh", target, path.length() > 1 ? path : SOCKET, Optional.empty());
  }

  /**
   * Returns an endpoint that connects to the user port instead of the socket.
   *
   * @throws IllegalArgumentException if this endpoint names another socket than the default
   */
  public SshEndpoint through(Tunnel to) {
    if (!socket.equals(SOCKET)) {
      throw new IllegalArgumentException(
          "cannot use a certificate with " + this + ": omit the socket's path");
    }
    return new SshEndpoint(executable, target, socket, Optional.of(to), identity);
  }

  @Override
  public HttpConnection open(Duration timeout) throws IOException {
    return HttpConnection.open(this, () -> connect(timeout)).awaitPing(LOGIN_TIMEOUT);
  }

  private Link connect(Duration timeout) throws IOException {
    List<String> options =
        new ArrayList<>(identity.isEmpty() ? List.of() : List.of("-i", identity));
    tunnel.ifPresent(to -> options.addAll(List.of("-W", to.at().toString())));
    List<String> words = target.words(executable, timeout, options);
    if (tunnel.isEmpty()) {
      // The socket is always named, so that the remote account's context cannot redirect it.
      words.add(
          Sudo.ifDenied(socket)
              .wrap("swarm --host " + ShellWords.quote("unix://" + socket) + " system dial-stdio"));
    }
    SshSocket ssh = new SshSocket(words, tunnel.isEmpty() ? "HTTP/1.1 " : "");
    try {
      // Ssh has verified the host, whose name may be an alias that no certificate contains.
      return tunnel.isEmpty()
          ? Relay.start(ssh, ssh)
          : tunnel.get().tls().over(ssh, tunnel.get().at(), false);
    } catch (IOException | RuntimeException e) {
      ssh.close();
      throw e;
    }
  }

  @Override
  public String hostHeader() {
    return tunnel.map(to -> to.at().toString()).orElse("swarm");
  }

  @Override
  public boolean isRemote() {
    return true;
  }

  @Override
  public boolean usesSsh() {
    return true;
  }

  /** Includes the socket, so that the Docker CLI reaches the same daemon with this address. */
  @Override
  public String toString() {
    return target.url() + (tunnel.isEmpty() ? socket : "");
  }
}
