package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.node.engineapi.http.Route;
import dev.swarm.cli.node.engineapi.proxy.AdvertisedApiVersions;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.IdSource;
import io.grpc.Channel;
import io.grpc.Context;
import java.util.List;
import java.util.function.Supplier;

/**
 * Defines all Engine API routes that the daemon handles instead of proxying to the container
 * engine.
 */
public final class RouteTable {
  private static final int SECRETS_SINCE = 25;
  private static final int CONFIGS_SINCE = 30;

  private RouteTable() {}

  /**
   * Returns all routes.
   *
   * @param open non-loopback listen addresses without TLS, for warnings
   * @param serving cancelled when the server stops
   */
  public static List<Route> of(
      AdvertisedApiVersions advertisedApiVersions,
      LocalSwarmOperations node,
      Supplier<Channel> leader,
      IdSource ids,
      SwarmEventWatcher swarmEventWatcher,
      Clock clock,
      List<String> open,
      Context serving) {
    LeaderGrpcClient client = new LeaderGrpcClient(node, leader);
    SystemRoutes system =
        new SystemRoutes(advertisedApiVersions, node, client, advertisedApiVersions.engine(), open);
    SwarmRoutes swarm = new SwarmRoutes(client, node);
    AdoptionRoutes adoption = new AdoptionRoutes(node);
    HealthRoutes health = new HealthRoutes(node);
    MaintenanceRoutes maintenance = new MaintenanceRoutes(client);
    BackupRestoreRoutes recovery = new BackupRestoreRoutes(node, client);
    JoinTokenRoutes invitations = new JoinTokenRoutes(client);
    NodeRoutes nodes = new NodeRoutes(client, new RoleChangeWaiter(client, clock));
    DrainRoutes drains = new DrainRoutes(client);
    VolumeRoutes volumes = new VolumeRoutes(client);
    ImageRoutes images = new ImageRoutes(client);
    ServiceRoutes services = new ServiceRoutes(client, ids, advertisedApiVersions.engine());
    TaskMoveRoutes moves = new TaskMoveRoutes(client);
    TaskRoutes tasks = new TaskRoutes(client);
    var secrets = new SecretOrConfigRoutes<>(new SecretOperations(client));
    var configs = new SecretOrConfigRoutes<>(new ConfigOperations(client));
    RevisionRoutes revisions = new RevisionRoutes(client);
    NetworkRoutes networks = new NetworkRoutes(client, node, advertisedApiVersions.engine());
    DeployRoutes deploys = new DeployRoutes(client, networks);
    NetworkPruneRoute pruning =
        new NetworkPruneRoute(client, node, advertisedApiVersions.engine(), clock);
    ContainerRoutes containers = new ContainerRoutes(node, advertisedApiVersions.engine());
    NetworkAttachmentRoutes places =
        new NetworkAttachmentRoutes(node, advertisedApiVersions.engine());
    EventRoutes events =
        new EventRoutes(swarmEventWatcher, advertisedApiVersions.engine(), clock, serving);
    LogRoutes logs = new LogRoutes(client, serving);
    return List.of(
        Route.of("GET", "/_ping", system::ping),
        Route.of("HEAD", "/_ping", system::pingHead),
        Route.of("GET", "/version", system::version),
        Route.of("GET", "/info", system::info),
        Route.of("GET", "/events", events::stream),
        Route.of("GET", "/swarm", swarm::inspect),
        Route.extension("GET", "/swarm/health", health::report),
        Route.extension("GET", "/swarm/stats", new StatsRoutes(client)::report),
        Route.extension("GET", "/swarm/maintenance", maintenance::inspect),
        Route.extension("POST", "/swarm/maintenance", maintenance::start),
        Route.extension("POST", "/swarm/maintenance/advance", maintenance::advance),
        Route.extension("POST", "/swarm/maintenance/resume", maintenance::resume),
        Route.extension("POST", "/swarm/maintenance/abort", maintenance::abort),
        Route.extension("POST", "/swarm/whatif", new WhatIfRoute(client)::predict),
        Route.extension("GET", "/swarm/join-tokens", invitations::list),
        Route.extension("POST", "/swarm/join-tokens", invitations::create),
        Route.extension("DELETE", "/swarm/join-tokens/{id}", invitations::remove),
        Route.extension("GET", "/swarm/volumes", volumes::list),
        Route.extension("DELETE", "/swarm/volumes/{name}", volumes::remove),
        Route.extension("POST", "/swarm/volumes/{name}/resolve", volumes::resolve),
        Route.extension("POST", "/swarm/volumes/{name}/move", volumes::move),
        Route.extension("GET", "/swarm/volumes/{name}/move", volumes::moveStatus),
        Route.extension("POST", "/swarm/volumes/{name}/cancel-move", volumes::cancelMove),
        Route.extension("POST", "/swarm/volumes/{name}/export", volumes::exportArchive),
        Route.extension("POST", "/swarm/volumes/{name}/import", volumes::importArchive),
        Route.extension("GET", "/swarm/images", images::list),
        Route.extension("POST", "/swarm/images/prune", images::prune),
        Route.extension("POST", "/swarm/backup", recovery::backup),
        Route.extension("POST", "/swarm/restore", watched(recovery::restore, swarmEventWatcher)),
        Route.extension("GET", "/swarm/restore", recovery::describe),
        Route.extension("POST", "/swarm/restore/finish", recovery::finish),
        Route.extension("POST", "/swarm/adopt/check", adoption::check),
        Route.extension("POST", "/swarm/adopt", watched(adoption::adopt, swarmEventWatcher)),
        Route.extension("GET", "/swarm/adopt", adoption::status),
        Route.extension("POST", "/swarm/adopt/revert/check", adoption::checkRevert),
        Route.extension("POST", "/swarm/adopt/revert", adoption::revert),
        Route.extension("POST", "/swarm/adopt/finish", adoption::finish),
        Route.of("POST", "/swarm/init", watched(swarm::init, swarmEventWatcher)),
        Route.of("POST", "/swarm/join", watched(swarm::join, swarmEventWatcher)),
        Route.extension("POST", "/swarm/rejoin", swarm::rejoin),
        Route.extension("POST", "/swarm/address", swarm::changeAddress),
        Route.extension("POST", "/swarm/exec", new ExecRoute(node, leader)::run),
        Route.of("POST", "/swarm/leave", swarm::leave),
        Route.of("POST", "/swarm/update", swarm::update),
        Route.of("GET", "/swarm/unlockkey", swarm::unlockKey),
        Route.of("POST", "/swarm/unlock", swarm::unlock),
        Route.of("GET", "/nodes", nodes::list),
        Route.of("GET", "/nodes/{id}", nodes::inspect),
        Route.of("DELETE", "/nodes/{id}", nodes::remove),
        Route.of("POST", "/nodes/{id}/update", nodes::update),
        Route.extension("POST", "/nodes/{id}/readmit", nodes::readmit),
        Route.extension("POST", "/nodes/{id}/drain", drains::start),
        Route.extension("GET", "/nodes/{id}/drain", drains::status),
        Route.of("GET", "/services", services::list),
        Route.of("POST", "/services/create", services::create),
        Route.of("GET", "/services/{id}", services::inspect),
        Route.of("DELETE", "/services/{id}", services::remove),
        Route.of("POST", "/services/{id}/update", services::update),
        Route.of("GET", "/services/{id}/logs", logs::ofService),
        Route.extension("POST", "/swarm/rebalance", moves::rebalance),
        Route.extension("POST", "/services/{id}/restart", moves::restart),
        Route.extension("GET", "/services/{id}/moves", moves::progress),
        Route.of("GET", "/tasks", tasks::list),
        Route.of("GET", "/tasks/{id}", tasks::inspect),
        Route.of("GET", "/tasks/{id}/logs", logs::ofTask),
        Route.extension("GET", "/stacks/{name}/logs", logs::ofStack),
        Route.of("GET", "/secrets", secrets::list).since(SECRETS_SINCE),
        Route.of("POST", "/secrets/create", secrets::create).since(SECRETS_SINCE),
        Route.of("GET", "/secrets/{id}", secrets::inspect).since(SECRETS_SINCE),
        Route.of("DELETE", "/secrets/{id}", secrets::remove).since(SECRETS_SINCE),
        Route.of("POST", "/secrets/{id}/update", secrets::update).since(SECRETS_SINCE),
        Route.of("GET", "/configs", configs::list).since(CONFIGS_SINCE),
        Route.of("POST", "/configs/create", configs::create).since(CONFIGS_SINCE),
        Route.of("GET", "/configs/{id}", configs::inspect).since(CONFIGS_SINCE),
        Route.of("DELETE", "/configs/{id}", configs::remove).since(CONFIGS_SINCE),
        Route.of("POST", "/configs/{id}/update", configs::update).since(CONFIGS_SINCE),
        Route.extension("POST", "/secrets/apply", revisions::applySecret),
        Route.extension("POST", "/secrets/{id}/rotate", revisions::rotateSecret),
        Route.extension("POST", "/configs/apply", revisions::applyConfig),
        Route.extension("POST", "/configs/{id}/rotate", revisions::rotateConfig),
        Route.extension("POST", "/stacks/{id}/deploy", deploys::deploy),
        Route.extension("GET", "/stacks/{id}/deploy", deploys::status),
        Route.extension("POST", "/stacks/{id}/plan", deploys::plan),
        Route.extension("GET", "/services/{id}/progress", deploys::serviceProgress),
        Route.extension("GET", "/stacks/{id}/revisions", revisions::list),
        Route.extension("POST", "/stacks/{id}/revisions", revisions::record),
        Route.extension("POST", "/stacks/{id}/revisions/finish", revisions::finish),
        Route.extension("DELETE", "/stacks/{id}/revisions", revisions::remove),
        Route.extension("POST", "/stacks/{id}/rollback", revisions::rollBack),
        Route.of("GET", "/containers/json", containers::list),
        Route.of("GET", "/containers/{id}/json", containers::inspect),
        Route.of("POST", "/containers/create", places::create),
        Route.of("POST", "/networks/{id}/connect", places::connect),
        Route.of("POST", "/networks/{id}/disconnect", places::disconnect),
        Route.of("GET", "/networks", networks::list),
        Route.of("GET", "/networks/", networks::list),
        Route.of("POST", "/networks/create", networks::create),
        Route.of("POST", "/networks/prune", pruning::prune),
        Route.of("GET", "/networks/{id}", networks::inspect),
        Route.of("DELETE", "/networks/{id}", networks::remove));
  }

  /**
   * Wraps a handler that enters a swarm, so that the daemon then subscribes to the leader's events
   * immediately, and records the swarm's first events.
   */
  private static Route.Action watched(Route.Action action, SwarmEventWatcher events) {
    return apiExchange -> {
      action.run(apiExchange);
      events.ensureWatching();
    };
  }
}
