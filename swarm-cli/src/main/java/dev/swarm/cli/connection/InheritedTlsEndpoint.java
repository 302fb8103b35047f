package dev.swarm.cli.connection;

import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A TCP address for which only Docker's variables ask for TLS, although they may be meant for
 * another host. TLS is omitted if the daemon is on this machine and answers without it. The first
 * successful connection decides for all later ones. Thread-safe.
 */
public final class InheritedTlsEndpoint implements Endpoint {
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(10);

  /** Reads the TLS files, which need not exist if the daemon has no TLS. */
  public interface TlsLoader {
    Endpoint load() throws IOException;
  }

  private final Endpoint.Tcp plain;
  private final TlsLoader tls;
  private final String variables;
  private volatile @Nullable Endpoint chosen;

  /**
   * Creates an endpoint.
   *
   * @param variables names the variables that ask for TLS, for error messages
   */
  public InheritedTlsEndpoint(Endpoint.Tcp plain, TlsLoader tls, String variables) {
    this.plain = plain;
    this.tls = tls;
    this.variables = variables;
  }

  @Override
  public HttpConnection open(Duration timeout) throws IOException {
    Endpoint known = chosen;
    if (known != null) {
      return known.open(timeout);
    }
    HttpConnection connection =
        answersLocallyWithoutTls(timeout) ? plain.open(timeout) : openTls(timeout);
    chosen = connection.endpoint();
    return connection;
  }

  private HttpConnection openTls(Duration timeout) throws IOException {
    try {
      return tls.load().open(timeout);
    } catch (DaemonErrorException e) {
      throw e;
    } catch (IOException e) {
      throw new DaemonUnreachableException(
          "%s\nTLS is on because of %s. If the daemon at %s has no TLS, unset %s for this command."
              .formatted(Reason.of(e), variables, plain, variables),
          e);
    }
  }

  private boolean answersLocallyWithoutTls(Duration timeout) throws IOException {
    if (!isLoopback()) {
      return false;
    }
    try (HttpConnection probe = plain.open(timeout)) {
      return probe.answersPing(PING_TIMEOUT);
    }
  }

  /** Other names do not count, because a DNS answer can change between two connections. */
  private boolean isLoopback() {
    String host = plain.at().host();
    try {
      InetAddress address =
          host.equalsIgnoreCase("localhost")
              ? InetAddress.getByName(host)
              : InetAddress.ofLiteral(host);
      return address.isLoopbackAddress();
    } catch (IllegalArgumentException | UnknownHostException e) {
      return false;
    }
  }

  @Override
  public boolean isRemote() {
    Endpoint known = chosen;
    try {
      return known == null ? !answersLocallyWithoutTls(PING_TIMEOUT) : known.isRemote();
    } catch (IOException e) {
      return false; // Nothing listens on this machine's port.
    }
  }

  @Override
  public String hostHeader() {
    return plain.hostHeader();
  }

  @Override
  public String toString() {
    return plain.toString();
  }
}
