package dev.swarm.worker.http;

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
 * Jetty's HTTP connections with two differences that it has no settings for. They take a Host
 * header without a value, which Docker's client up to 20.10 sends when it is about to take a
 * connection over (exec, attach). And one thread at a time reads from a client.
 */
public final class ClientConnections extends HttpConnectionFactory {
  /** What newer clients send on a unix socket. */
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
        new Tolerant(getHttpConfiguration(), connector, endPoint), connector, endPoint);
  }

  private static final class Tolerant extends HttpConnection {
    private final ReentrantLock reading = new ReentrantLock();

    Tolerant(HttpConfiguration configuration, Connector connector, EndPoint endPoint) {
      super(configuration, connector, endPoint);
    }

    /**
     * Once a request was refused that is no HTTP, Jetty goes on reading in the thread that has
     * written the reply, while the first may still be at it. The first then gives its buffer back
     * to the pool, the next client's connection takes it, and the second thread wipes out what that
     * client says.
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
