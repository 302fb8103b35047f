package dev.swarm.cli.http;

import dev.swarm.core.net.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import jdk.net.ExtendedSocketOptions;

/** A TCP address with TLS. */
public record TlsEndpoint(HostPort at, ClientTls tls, boolean verifyHostName) implements Endpoint {
  private static final int KEEPALIVE_SECONDS = 5;
  private static final int KEEPALIVE_PROBES = 4;

  @Override
  public HttpConnection open(Duration timeout) throws IOException {
    return HttpConnection.open(this, () -> connect(timeout)).greeted(Duration.ofSeconds(15));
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
