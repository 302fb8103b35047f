package dev.swarm.cli.connection;

import dev.swarm.core.net.HostPort;
import dev.swarm.host.http.HttpReply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;

/**
 * A TCP address with TLS.
 *
 * @param onManagers receives the addresses that a manager reports to a user on connecting
 */
public record TlsEndpoint(
    HostPort at, ClientTls tls, boolean verifyHostName, Consumer<List<String>> onManagers)
    implements Endpoint {
  /**
   * The header of a ping's response with the managers' addresses for users, separated by spaces.
   */
  public static final String MANAGERS_HEADER = "Swarm-Managers";

  private static final int KEEPALIVE_SECONDS = 5;
  private static final int KEEPALIVE_PROBES = 4;

  public TlsEndpoint(HostPort at, ClientTls tls, boolean verifyHostName) {
    this(at, tls, verifyHostName, _ -> {});
  }

  @Override
  public HttpConnection open(Duration timeout) throws IOException {
    return HttpConnection.open(this, () -> connect(timeout))
        .awaitPing(Duration.ofSeconds(15), this::learn);
  }

  private void learn(HttpReply ping) {
    String managers = ping.header(MANAGERS_HEADER);
    if (!managers.isEmpty()) {
      onManagers.accept(List.of(managers.split(" ")));
    }
  }

  private Link connect(Duration timeout) throws IOException {
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      socket.setTcpNoDelay(true);
      // Streams have no timeout, so only keepalives end them if the server loses power.
      socket.setKeepAlive(true);
      if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_PROBES);
      }
      socket.connect(new InetSocketAddress(at.host(), at.port()), (int) timeout.toMillis());
      return tls.over(socket, at, verifyHostName);
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  @Override
  public String hostHeader() {
    return at.toString();
  }

  @Override
  public boolean isRemote() {
    return true;
  }

  @Override
  public String toString() {
    return "tcp://" + at;
  }
}
