package dev.swarm.cli.daemon.api;

import dev.swarm.cli.daemon.api.http.ApiCaller;
import dev.swarm.cli.daemon.api.http.ApiHandler;
import dev.swarm.cli.daemon.api.http.AuthenticationHandler;
import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.JsonErrorHandler;
import dev.swarm.cli.daemon.api.http.Route;
import dev.swarm.cli.daemon.api.proxy.AdvertisedApiVersions;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.proxy.MissingEngineErrorHandler;
import dev.swarm.cli.daemon.api.routes.ReadOnlyRoutes;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmStatus;
import dev.swarm.core.api.Clock;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.os.RequestThreads;
import io.grpc.Channel;
import io.grpc.Context;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the socket that tasks with the label {@code dev.swarm.socket=read-only} mount. It is a
 * server of its own, without the handlers that proxy requests and HTTP/2 to the container engine.
 */
public final class ReadOnlySocketServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReadOnlySocketServer.class);

  /** Keeps the open calls well below the managers' limit for the agent's connection. */
  private static final int CONNECTIONS_MAX = 256;

  private static final ApiCaller CALLER =
      ApiCaller.of(new Principal("the read-only socket", Role.VIEWER, List.of(), List.of()));

  private final Server server = new Server(RequestThreads.virtual());
  private final Context.CancellableContext serving = Context.ROOT.withCancellation();

  private ReadOnlySocketServer() {}

  /**
   * Starts listening. The caller sets the socket's mode.
   *
   * @param managers supplies a channel to the leader with this node's identity, for each call
   */
  public static ReadOnlySocketServer start(
      Path socket,
      DaemonVersionAndHostInfo identity,
      LocalSwarmStatus node,
      Supplier<Optional<Channel>> managers,
      LocalEngineClient engine,
      Clock clock)
      throws IOException {
    ReadOnlySocketServer started = new ReadOnlySocketServer();
    Server server = started.server;
    Connector connector = EngineApiServer.unixConnector(server, socket);
    server.addConnector(connector);
    server.addBean(new NetworkConnectionLimit(CONNECTIONS_MAX, connector));
    AdvertisedApiVersions versions = new AdvertisedApiVersions(identity, Optional.of(engine));
    List<Route> routes =
        new ReadOnlyRoutes(node, managers, engine, clock, started.serving).all(versions);
    server.setHandler(
        new AuthenticationHandler(
            _ -> CALLER,
            new ApiHandler(
                identity,
                versions::advertised,
                (_, _) -> routes,
                new MissingEngineErrorHandler())));
    server.setErrorHandler(new JsonErrorHandler());
    try {
      server.start();
      return started;
    } catch (Exception e) {
      started.close();
      throw new IOException("cannot listen on " + socket + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    var _ = serving.cancel(null);
    try {
      server.stop();
    } catch (Exception e) {
      LOG.warn("the read-only task socket did not stop: {}", Reason.of(e));
    }
  }
}
