package dev.swarm.cli.daemon.metrics;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.net.HostPort;
import dev.swarm.worker.os.RequestThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP server that serves only Prometheus metrics, at {@code /metrics}, without authentication.
 */
public final class MetricsServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);
  private static final int SELECTORS = 1;
  private static final int CONNECTIONS_MAX = 50;
  private static final long IDLE_MILLIS_MAX = 90_000;

  private final Server server;
  private final ServerConnector connector;

  private MetricsServer(Server server, ServerConnector connector) {
    this.server = server;
    this.connector = connector;
  }

  public static MetricsServer start(InetSocketAddress address, NodeMetrics metrics)
      throws IOException {
    Server server = new Server(RequestThreads.virtual());
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    ServerConnector connector =
        new ServerConnector(server, SELECTORS, SELECTORS, new HttpConnectionFactory(http));
    connector.setHost(address.getAddress().getHostAddress());
    connector.setPort(address.getPort());
    connector.setIdleTimeout(IDLE_MILLIS_MAX);
    server.addBean(new NetworkConnectionLimit(CONNECTIONS_MAX, connector));
    server.addConnector(connector);
    server.setHandler(new ScrapeHandler(metrics));
    MetricsServer started = new MetricsServer(server, connector);
    try {
      server.start();
    } catch (Exception e) {
      started.close();
      throw new IOException(
          "--metrics-addr: cannot listen on %s: %s".formatted(address, Reason.of(e)), e);
    }
    HostPort bound = HostPort.of(new InetSocketAddress(address.getAddress(), started.port()));
    if (address.getAddress().isLoopbackAddress()) {
      LOG.info("serving metrics at http://{}/metrics", bound);
    } else {
      LOG.warn(
          "metrics at http://{}/metrics are served without authentication: they contain no secrets,"
              + " but reveal the swarm's size and health, and the names of services and domains"
              + " with --metrics-service-names",
          bound);
    }
    return started;
  }

  public int port() {
    return connector.getLocalPort();
  }

  private static final class ScrapeHandler extends Handler.Abstract {
    private final NodeMetrics metrics;

    private ScrapeHandler(NodeMetrics metrics) {
      this.metrics = metrics;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
      if (!Request.getPathInContext(request).equals("/metrics")) {
        return false; // Jetty responds with 404
      }
      if (!request.getMethod().equals("GET") && !request.getMethod().equals("HEAD")) {
        response.getHeaders().put(HttpHeader.ALLOW, "GET, HEAD");
        Response.writeError(request, response, callback, HttpStatus.METHOD_NOT_ALLOWED_405);
        return true;
      }
      response
          .getHeaders()
          .put(HttpHeader.CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8");
      byte[] body = metrics.scrape().getBytes(StandardCharsets.UTF_8);
      response.write(true, BufferUtil.toBuffer(body), callback);
      return true;
    }
  }

  @Override
  public void close() {
    try {
      server.stop();
    } catch (Exception e) {
      LOG.warn("the metrics server did not stop: {}", Reason.of(e));
    }
  }
}
