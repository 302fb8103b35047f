package dev.swarm.cli.connection;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.loop.adopt.ShellWords;
import dev.swarm.core.net.HostPort;
import java.io.IOException;
import java.nio.file.Path;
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
 * @param sharesLogin whether consecutive commands may use one login
 */
public record SshEndpoint(
    String executable,
    SshTarget target,
    String socket,
    Optional<Tunnel> tunnel,
    String identity,
    boolean sharesLogin)
    implements Endpoint {
  private static final String SCHEME = "ssh://";
  public static final String SOCKET = DEFAULT.substring("unix://".length());

  /** Long enough for a user to answer the prompts of ssh. */
  private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(2);

  /** The time after which a shared login counts as dead, as it is after a reboot or a sleep. */
  private static final Duration REUSE_TIMEOUT = Duration.ofSeconds(4);

  public SshEndpoint(
      String executable,
      SshTarget target,
      String socket,
      Optional<Tunnel> tunnel,
      String identity) {
    this(executable, target, socket, tunnel, identity, false);
  }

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
    return new SshEndpoint(
        "ssh", target, path.length() > 1 ? path : SOCKET, Optional.empty(), "", true);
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
    // Through a control master, ssh does not report why a tunnel was refused.
    return new SshEndpoint(executable, target, socket, Optional.of(to), identity, false);
  }

  @Override
  public HttpConnection open(Duration timeout) throws IOException {
    Optional<SshControlSocket> control =
        sharesLogin
            ? SshControlSocket.find(
                words(timeout, List.of()),
                System.getenv(),
                Path.of(System.getProperty("java.io.tmpdir")))
            : Optional.empty();
    if (control.isEmpty()) {
      return open(words(timeout, List.of()), LOGIN_TIMEOUT);
    }
    if (control.get().hasRecentMaster(HttpConnection.CLOCK.instant())) {
      try {
        return open(words(timeout, control.get().reuseOptions()), REUSE_TIMEOUT);
      } catch (DaemonUnreachableException e) {
        // Only a ping was sent. A new login also has the account's current groups.
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
    }
    return open(words(timeout, control.get().replaceMaster()), LOGIN_TIMEOUT);
  }

  private HttpConnection open(List<String> login, Duration pingTimeout) throws IOException {
    return HttpConnection.open(this, () -> connect(login)).awaitPing(pingTimeout);
  }

  /** Returns the ssh command line up to the host. */
  private List<String> words(Duration timeout, List<String> controlOptions) {
    List<String> options = new ArrayList<>(controlOptions);
    if (!identity.isEmpty()) {
      options.addAll(List.of("-i", identity));
    }
    tunnel.ifPresent(to -> options.addAll(List.of("-W", to.at().toString())));
    return target.words(executable, timeout, options);
  }

  private Link connect(List<String> login) throws IOException {
    List<String> words = new ArrayList<>(login);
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
