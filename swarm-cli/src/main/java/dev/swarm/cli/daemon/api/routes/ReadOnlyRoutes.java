package dev.swarm.cli.daemon.api.routes;

import static dev.swarm.core.auth.Role.VIEWER;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.Route;
import dev.swarm.cli.daemon.api.proxy.AdvertisedApiVersions;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmStatus;
import dev.swarm.cli.daemon.api.routes.cluster.SystemRoutes;
import dev.swarm.cli.daemon.api.routes.event.EventRoutes;
import dev.swarm.cli.daemon.api.routes.event.SwarmEventConverter;
import dev.swarm.cli.daemon.api.routes.event.SwarmEventWatcher;
import dev.swarm.cli.daemon.api.routes.network.NetworkRoutes;
import dev.swarm.cli.daemon.api.routes.node.NodeRoutes;
import dev.swarm.cli.daemon.api.routes.node.RoleChangeWaiter;
import dev.swarm.cli.daemon.api.routes.service.ServiceRoutes;
import dev.swarm.cli.daemon.api.routes.task.TaskRoutes;
import dev.swarm.core.api.Clock;
import dev.swarm.worker.api.LocalNodeStatus;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Defines the routes of the read-only task socket: those that service discovery needs. */
public final class ReadOnlyRoutes {
  private static final long WATCH_SECONDS_MAX = 20;

  private final LocalSwarmStatus node;
  private final SocketReadsChannels managers;
  private final LocalEngineClient engine;
  private final Clock clock;
  private final Context serving;

  /**
   * Creates the routes.
   *
   * @param managers supplies a channel to the leader with this node's identity
   * @param serving cancelled when the server stops
   */
  public ReadOnlyRoutes(
      LocalSwarmStatus node,
      Supplier<Optional<Channel>> managers,
      LocalEngineClient engine,
      Clock clock,
      Context serving) {
    this.node = () -> withControl(node.status());
    this.managers = new SocketReadsChannels(managers, clock);
    this.engine = engine;
    this.clock = clock;
    this.serving = serving;
  }

  /** On this socket, every member of a swarm serves the swarm API. */
  private static LocalNodeStatus withControl(LocalNodeStatus own) {
    return new LocalNodeStatus(
        own.state(),
        own.nodeId(),
        own.nodeAddr(),
        own.manager(),
        own.state() == LocalNodeStatus.State.ACTIVE,
        own.error(),
        own.remoteManagers());
  }

  public List<Route> all(AdvertisedApiVersions versions) {
    LeaderGrpcClient client = new LeaderGrpcClient(node, () -> managers.get(_ -> {}));
    // Without the engine, these routes cannot reveal its settings, such as proxy credentials.
    var system =
        new SystemRoutes(versions, node, client, Optional.empty(), List.of(), Optional::empty);
    var networks = new NetworkRoutes(client, node, Optional.empty());
    var services = new ServiceRoutes(client, () -> "", Optional.empty());
    var nodes = new NodeRoutes(client, new RoleChangeWaiter(client));
    var tasks = new TaskRoutes(client);
    var containers = new ReadOnlyContainerRoutes(engine);
    return List.of(
        Route.of("GET", "/_ping", VIEWER, system::ping),
        Route.of("HEAD", "/_ping", VIEWER, system::pingHead),
        Route.of("GET", "/version", VIEWER, system::version),
        Route.of("GET", "/info", VIEWER, system::info),
        Route.of("GET", "/events", VIEWER, this::events),
        Route.of("GET", "/nodes", VIEWER, nodes::list),
        Route.of("GET", "/nodes/{id}", VIEWER, nodes::inspect),
        Route.of("GET", "/services", VIEWER, services::list),
        Route.of("GET", "/services/{id}", VIEWER, services::inspect),
        Route.of("GET", "/tasks", VIEWER, tasks::list),
        Route.of("GET", "/tasks/{id}", VIEWER, tasks::inspect),
        Route.of("GET", "/networks", VIEWER, networks::list),
        Route.of("GET", "/networks/", VIEWER, networks::list),
        Route.of("GET", "/networks/{id}", VIEWER, networks::inspect),
        Route.of("GET", "/containers/json", VIEWER, containers::list),
        Route.of("GET", "/containers/{id}/json", VIEWER, containers::inspect));
  }

  /**
   * Watches the leader only during the request, because the node may read the swarm only at times.
   * The watch follows a new leader, and the response ends when the leader denies the watch.
   */
  private void events(ApiExchange exchange) throws IOException {
    node.requireManager();
    try (Context.CancellableContext request = serving.withCancellation()) {
      CompletableFuture<Status> established = new CompletableFuture<>();
      Consumer<Status> observer =
          status -> {
            established.complete(status);
            if (status.getCode() == Status.Code.PERMISSION_DENIED) {
              request.cancel(null);
            }
          };
      SwarmEventWatcher watcher =
          new SwarmEventWatcher(
              node,
              () -> managers.get(observer),
              new SwarmEventConverter(clock),
              request,
              exchange.request().getComponents().getScheduler());
      watcher.ensureWatching();
      Status status =
          established
              .completeOnTimeout(Status.DEADLINE_EXCEEDED, WATCH_SECONDS_MAX, TimeUnit.SECONDS)
              .join();
      if (!status.isOk()) {
        throw status.asRuntimeException();
      }
      new EventRoutes(
              watcher, Optional.of(engine), clock, request, ReadOnlyContainerRoutes::isShownEvent)
          .stream(exchange);
    }
  }
}
