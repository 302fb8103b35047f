package dev.swarm.cli.daemon.api;

import dev.swarm.cli.daemon.api.http.ApiHandler;
import dev.swarm.cli.daemon.api.http.AuthenticationHandler;
import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.IdleTimeoutDisabler;
import dev.swarm.cli.daemon.api.http.JsonErrorHandler;
import dev.swarm.cli.daemon.api.http.Route;
import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
import dev.swarm.cli.daemon.api.proxy.AdvertisedApiVersions;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.proxy.MissingEngineErrorHandler;
import dev.swarm.cli.daemon.api.routes.RouteTable;
import dev.swarm.cli.daemon.api.routes.backend.ConfirmedRoutes;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmOperations;
import dev.swarm.cli.daemon.api.routes.event.SwarmEventConverter;
import dev.swarm.cli.daemon.api.routes.event.SwarmEventWatcher;
import dev.swarm.cli.daemon.api.users.UserConnections;
import dev.swarm.cli.daemon.api.users.UserPort;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.host.SocketFile;
import dev.swarm.worker.os.ClientConnections;
import dev.swarm.worker.os.RequestThreads;
import io.grpc.Channel;
import io.grpc.Context;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.RequestLog;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.unixdomain.server.UnixDomainServerConnector;
import org.eclipse.jetty.util.HostPort;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP server for the swarm part of the Docker Engine API, on any number of unix sockets and TCP
 * addresses. Each request runs on a thread of its own.
 */
public final class EngineApiServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineApiServer.class);
  private static final int HEADER_BYTES_MAX = 64 << 10;
  private static final int SELECTORS = 1;

  /**
   * The input buffer size. Must fit the bytes of a client's next request that the proxy read ahead.
   */
  private static final int CONNECTION_BUFFER_BYTES = 32 << 10;

  /** The idle timeout for the TLS handshake and the first request's headers. */
  private static final long HEAD_MILLIS_MAX = 60_000;

  private static final int TCP_CONNECTIONS_MAX = 1000;

  private final Server server;
  private final Context.CancellableContext serving;

  private final List<Route> routes;
  private final UserPort userPort;

  private EngineApiServer(
      Server server, Context.CancellableContext serving, List<Route> routes, UserPort userPort) {
    this.server = server;
    this.serving = serving;
    this.routes = routes;
    this.userPort = userPort;
  }

  /**
   * The unix sockets and TCP addresses on which the API server listens.
   *
   * @param sockets unix sockets, mode 0660
   * @param taskSocket the socket that is mounted into tasks in place of the Docker socket; it
   *     serves only Docker's standard endpoints, and the caller sets its mode
   */
  public record ListenAddresses(
      List<Path> sockets, List<TcpListenAddress> tcp, Optional<Path> taskSocket) {
    public ListenAddresses {
      sockets = List.copyOf(sockets);
      tcp = List.copyOf(tcp);
    }

    public ListenAddresses(List<Path> sockets, List<TcpListenAddress> tcp) {
      this(sockets, tcp, Optional.empty());
    }

    public ListenAddresses withTaskSocket(Path socket) {
      return new ListenAddresses(sockets, tcp, Optional.of(socket));
    }

    private List<String> exposedAddresses() {
      return tcp.stream()
          .filter(TcpListenAddress::isExposedWithoutTls)
          .map(TcpListenAddress::hostAndPort)
          .toList();
    }

    @Override
    public String toString() {
      return Stream.concat(
              sockets.stream().map(path -> "unix://" + path),
              tcp.stream().map(TcpListenAddress::toString))
          .collect(Collectors.joining(", "));
    }
  }

  /**
   * A TCP listen address and its TLS settings.
   *
   * @param address must be resolved; port 0 selects a free port
   * @param tls if empty, clients are not authenticated
   */
  public record TcpListenAddress(InetSocketAddress address, Optional<TlsCertificateFiles> tls) {
    private boolean isExposedWithoutTls() {
      return tls.isEmpty() && !address.getAddress().isLoopbackAddress();
    }

    private String hostAndPort() {
      return HostPort.normalizeHost(address.getAddress().getHostAddress())
          + ":"
          + address.getPort();
    }

    @Override
    public String toString() {
      return "tcp://" + hostAndPort() + (tls.isPresent() ? " with TLS" : "");
    }
  }

  /**
   * Binds every address and starts the server. If one address cannot be bound, none stays bound.
   *
   * @param leader supplies a channel to the leader, for each call while this node is a manager
   * @param engine serves the rest of the API; if empty, those paths return 503
   * @throws IOException with a message for the operator
   */
  public static EngineApiServer start(
      ListenAddresses listenAddresses,
      DaemonVersionAndHostInfo identity,
      LocalSwarmOperations node,
      Supplier<Channel> leader,
      IdSource ids,
      Clock clock,
      Optional<LocalEngineClient> engine)
      throws IOException {
    Server server = new Server(RequestThreads.platform("swarm-api"));
    Context.CancellableContext serving = Context.ROOT.withCancellation();
    List<SocketFile> files =
        listenAddresses.sockets().stream().map(path -> new SocketFile(path, "--host")).toList();
    for (SocketFile file : files) {
      file.makeWay();
      server.addConnector(unixConnector(server, file.path()));
    }
    for (TcpListenAddress tcpListenAddress : listenAddresses.tcp()) {
      server.addConnector(tcpConnector(server, tcpListenAddress));
    }
    Optional<Connector> tasks =
        listenAddresses.taskSocket().map(path -> unixConnector(server, path));
    tasks.ifPresent(server::addConnector);
    Handler elsewhere =
        engine.map(LocalEngineClient::passThrough).orElseGet(MissingEngineErrorHandler::new);
    AdvertisedApiVersions advertisedApiVersions = new AdvertisedApiVersions(identity, engine);
    engine.ifPresent(inner -> inner.startWith(server));
    SwarmEventWatcher events =
        new SwarmEventWatcher(
            node, leader, new SwarmEventConverter(clock), serving, server.getScheduler());
    UserConnections users = new UserConnections(node::users);
    UserPort userPort =
        new UserPort(
            node::users,
            users,
            (address, tls) -> tcpConnector(server, address, Optional.of(tls)),
            clock);
    ConfirmedRoutes confirmed = new ConfirmedRoutes(new LeaderGrpcClient(node, leader));
    List<Route> routes =
        confirmed.of(
            RouteTable.of(
                advertisedApiVersions,
                engine,
                node,
                leader,
                ids,
                events,
                clock,
                listenAddresses.exposedAddresses(),
                userPort,
                serving));
    // Without the engine, no route can reveal its containers, events or proxy credentials.
    List<Route> restrictedRoutes =
        confirmed.of(
            RouteTable.of(
                advertisedApiVersions,
                Optional.empty(),
                node,
                leader,
                ids,
                events,
                clock,
                List.of(),
                userPort,
                serving));
    List<Route> dockerRoutes = withoutExtensions(routes);
    List<Route> restrictedDockerRoutes = withoutExtensions(restrictedRoutes);
    BiFunction<Connector, Principal, List<Route>> served =
        (connector, caller) -> {
          boolean admin = caller.role() == Role.ADMIN;
          if (tasks.equals(Optional.of(connector))) {
            return admin ? dockerRoutes : restrictedDockerRoutes;
          }
          return admin ? routes : restrictedRoutes;
        };
    server.setHandler(
        new AuthenticationHandler(
            users::ofAdministrators,
            new IdleTimeoutDisabler(
                new ApiHandler(identity, advertisedApiVersions::advertised, served, elsewhere))));
    server.setErrorHandler(new JsonErrorHandler());
    EngineApiServer running = new EngineApiServer(server, serving, routes, userPort);
    try {
      server.start();
      for (SocketFile file : files) {
        file.restrict();
      }
      events.ensureWatching();
      userPort.start(server);
      return running;
    } catch (Exception e) {
      running.close();
      throw new IOException("cannot listen on " + listenAddresses + ": " + e.getMessage(), e);
    }
  }

  private static List<Route> withoutExtensions(List<Route> routes) {
    return routes.stream().filter(route -> !route.isExtension()).toList();
  }

  /**
   * Sets the log for completed requests. The matched {@link Route}, if any, is a request attribute.
   */
  public void logTo(RequestLog answered) {
    server.setRequestLog(answered);
  }

  List<String> operations() {
    return routes.stream().map(EngineApiServer::operation).toList();
  }

  Map<String, Role> roles() {
    return routes.stream().collect(Collectors.toMap(EngineApiServer::operation, Route::role));
  }

  List<String> extensions() {
    return routes.stream().filter(Route::isExtension).map(EngineApiServer::operation).toList();
  }

  private static String operation(Route route) {
    return route.method() + " " + route.path();
  }

  public List<Integer> tcpPorts() {
    List<Integer> ports = new ArrayList<>();
    for (Connector connector : server.getConnectors()) {
      if (connector instanceof ServerConnector tcp) {
        ports.add(tcp.getLocalPort());
      }
    }
    return ports;
  }

  /**
   * Reads the TLS files again, without using them yet.
   *
   * @throws IOException naming the bad file
   */
  public List<TlsCertificateFiles.PendingReload> rereadCertificates() throws IOException {
    return TlsCertificateFiles.reread(server);
  }

  /** Stops listening, aborts open requests and removes the sockets. */
  @Override
  public void close() throws IOException {
    abortStreams();
    userPort.close();
    try {
      server.stop();
    } catch (Exception e) {
      throw new IOException("the API server did not stop: " + e.getMessage(), e);
    }
  }

  /** Makes the streams of logs and events fail, while their connections are still open. */
  void abortStreams() {
    var _ = serving.cancel(null);
  }

  static Connector unixConnector(Server server, Path path) {
    var connector = new UnixDomainServerConnector(server, SELECTORS, SELECTORS, http());
    connector.setUnixDomainPath(path);
    connector.setIdleTimeout(0);
    return connector;
  }

  private static Connector tcpConnector(Server server, TcpListenAddress tcpListenAddress)
      throws IOException {
    if (tcpListenAddress.isExposedWithoutTls()) {
      LOG.warn(
          "{} has neither TLS nor a password: anyone who can reach it has root access to this"
              + " machine",
          tcpListenAddress);
    } else if (tcpListenAddress.tls().isEmpty()) {
      LOG.warn(
          "{} has neither TLS nor a password: any local user or process that can reach it has root"
              + " access to this machine; use a unix socket to restrict access",
          tcpListenAddress);
    }
    Optional<TlsCertificateFiles> files = tcpListenAddress.tls();
    ServerConnector connector =
        tcpConnector(
            server,
            tcpListenAddress.address(),
            files.isPresent() ? Optional.of(files.get().open()) : Optional.empty());
    files.ifPresent(each -> each.registerWith(connector));
    return connector;
  }

  private static ServerConnector tcpConnector(
      Server server, InetSocketAddress address, Optional<SslContextFactory.Server> tls) {
    ConnectionFactory[] factories =
        AbstractConnectionFactory.getFactories(tls.orElse(null), http());
    var connector = new ServerConnector(server, SELECTORS, SELECTORS, factories);
    connector.setHost(address.getAddress().getHostAddress());
    connector.setPort(address.getPort());
    connector.setIdleTimeout(HEAD_MILLIS_MAX);
    // The limit attaches itself to the connector, which may be shorter-lived than the server.
    LifeCycle.start(new NetworkConnectionLimit(TCP_CONNECTIONS_MAX, connector));
    return connector;
  }

  private static HttpConnectionFactory http() {
    HttpConfiguration configuration = new HttpConfiguration();
    configuration.setSendServerVersion(false);
    configuration.setRequestHeaderSize(HEADER_BYTES_MAX);
    // Docker's client sends a socket's path as its Host.
    configuration.setHttpCompliance(
        HttpCompliance.RFC7230.with(
            "engine",
            HttpCompliance.Violation.UNSAFE_HOST_HEADER,
            HttpCompliance.Violation.MISMATCHED_AUTHORITY));
    // Clients encode the slashes in image names, and only the engine interprets those paths.
    configuration.setUriCompliance(UriCompliance.UNSAFE);
    // Jetty would reject a Host that is not in the server's certificate. Clients check that.
    configuration.addCustomizer(new SecureRequestCustomizer(false));
    return new ClientConnections(configuration, CONNECTION_BUFFER_BYTES);
  }
}
