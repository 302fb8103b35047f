package dev.swarm.worker.os;

import java.util.concurrent.locks.ReentrantLock;
import org.eclipse.jetty.http.HostPortHttpField;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.internal.HttpConnection;

/**
 * A Jetty HTTP connection factory with two workarounds. It accepts an empty Host header, which
 * Docker clients up to 20.10 send before hijacking a connection (exec, attach). It also lets only
 * one thread at a time read from a connection.
 */
public final class ClientConnections extends HttpConnectionFactory {
  /** The Host header that newer clients send on a Unix socket. */
  private static final HttpField HOST = new HostPortHttpField("docker");

  public ClientConnections(HttpConfiguration configuration, int inputBufferBytes) {
    super(configuration);
    setInputBufferSize(inputBufferBytes);
    // Jetty would build a header cache for each connection, which often has only one request.
    configuration.setHeaderCacheSize(0);
  }

  @Override
  public Connection newConnection(Connector connector, EndPoint endPoint) {
    return configure(
        new LenientHttpConnection(getHttpConfiguration(), connector, endPoint),
        connector,
        endPoint);
  }

  private static final class LenientHttpConnection extends HttpConnection {
    private final ReentrantLock reading = new ReentrantLock();

    LenientHttpConnection(HttpConfiguration configuration, Connector connector, EndPoint endPoint) {
      super(configuration, connector, endPoint);
    }

    /**
     * Lets one thread read at a time. After rejecting a malformed request, Jetty may read on two
     * threads. One then returns the buffer to the pool while the other writes to it, corrupting
     * another connection's data.
     */
    @Override
    public void onFillable() {
      reading.lock();
      try {
        super.onFillable();
      } finally {
        reading.unlock();
      }
    }

    @Override
    protected RequestHandler newRequestHandler() {
      return new RequestHandler() {
        @Override
        public void parsedHeader(HttpField field) {
          boolean blank =
              field.getHeader() == HttpHeader.HOST
                  && (field.getValue() == null || field.getValue().isBlank());
          super.parsedHeader(blank ? HOST : field);
        }
      };
    }
  }
}
