package dev.swarm.cli.daemon.dashboard;

import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.daemon.api.http.IdleTimeoutDisabler;
import dev.swarm.cli.daemon.api.http.JsonErrorHandler;
import dev.swarm.cli.daemon.api.http.SignInAudit;
import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.worker.os.RequestThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;

/** The HTTP server of the web dashboard. */
public final class DashboardServer implements AutoCloseable {
  private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "::1");
  private static final int SELECTORS = 1;
  private static final long HEAD_MILLIS_MAX = 30_000;
  private static final int CONNECTIONS_MAX = 500;

  private final Server server;
  private final ServerConnector connector;

  private DashboardServer(Server server, ServerConnector connector) {
    this.server = server;
    this.connector = connector;
  }

  /**
   * Binds the address and starts serving.
   *
   * @param address must be loopback unless TLS is used; port 0 selects a free port
   * @param tls if present, browsers must use a host name from the certificate
   * @param daemon the target of proxied API requests
   * @throws IOException if the server cannot start
   */
  public static DashboardServer start(
      InetSocketAddress address,
      Optional<TlsCertificateFiles> tls,
      AuthMethod authMethod,
      Endpoint daemon,
      IdSource ids,
      Clock clock)
      throws IOException {
    if (tls.isEmpty() && !address.getAddress().isLoopbackAddress()) {
      throw new IllegalArgumentException("a dashboard on a non-loopback address requires TLS");
    }
    Server server = new Server(RequestThreads.virtual());
    HttpConfiguration configuration = new HttpConfiguration();
    configuration.setSendServerVersion(false);
    // Disables Jetty's SNI host check: the security filter checks the host, with a clearer error.
    configuration.addCustomizer(new SecureRequestCustomizer(false));
    var http = new HttpConnectionFactory(configuration);
    ConnectionFactory[] factories =
        tls.isPresent()
            ? AbstractConnectionFactory.getFactories(tls.get().open(), http)
            : new ConnectionFactory[] {http};
    ServerConnector connector = new ServerConnector(server, SELECTORS, SELECTORS, factories);
    connector.setHost(address.getAddress().getHostAddress());
    connector.setPort(address.getPort());
    connector.setIdleTimeout(HEAD_MILLIS_MAX);
    tls.ifPresent(files -> files.registerWith(connector));
    connector.addBean(SignInAudit.DASHBOARD);
    server.addConnector(connector);
    server.addBean(new NetworkConnectionLimit(CONNECTIONS_MAX, connector));
    StaticFileHandler files = new StaticFileHandler();
    Predicate<String> ownNames = tls.isPresent() ? tls.get().names() : LOOPBACK::contains;
    // Only an authenticated request disables its connection's idle timeout.
    Handler inside =
        new IdleTimeoutDisabler(new DashboardContentHandler(files, new DashboardApiProxy(daemon)));
    LoginHandler loginHandler =
        new LoginHandler(
            authMethod,
            new CredentialSignIn(daemon, ids, clock),
            new LoginSessions(ids, clock),
            files,
            inside);
    server.setHandler(new SecurityFilter(ownNames, loginHandler));
    server.setErrorHandler(new JsonErrorHandler());
    try {
      server.start();
      return new DashboardServer(server, connector);
    } catch (Exception e) {
      stop(server);
      throw new IOException(
          "the dashboard cannot listen on %s: %s".formatted(address, e.getMessage()), e);
    }
  }

  public int port() {
    return connector.getLocalPort();
  }

  /**
   * Reads the TLS files again, without using them yet. A reload keeps the accepted host names.
   *
   * @throws IOException naming the bad file
   */
  public List<TlsCertificateFiles.PendingReload> rereadCertificates() throws IOException {
    return TlsCertificateFiles.reread(server);
  }

  /** Stops listening and aborts open requests. */
  @Override
  public void close() throws IOException {
    stop(server);
  }

  private static void stop(Server server) throws IOException {
    try {
      server.stop();
    } catch (Exception e) {
      throw new IOException("the dashboard's HTTP server failed to stop: " + e.getMessage(), e);
    }
  }
}
