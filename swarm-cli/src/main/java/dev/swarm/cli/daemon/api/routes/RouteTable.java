package dev.swarm.cli.daemon.api.routes;

import static dev.swarm.core.auth.Role.ADMIN;
import static dev.swarm.core.auth.Role.DEPLOYER;
import static dev.swarm.core.auth.Role.VIEWER;

import dev.swarm.cli.daemon.api.http.Route;
import dev.swarm.cli.daemon.api.proxy.AdvertisedApiVersions;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.backend.ConfirmedRoutes;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmOperations;
import dev.swarm.cli.daemon.api.routes.cluster.AdoptionRoutes;
import dev.swarm.cli.daemon.api.routes.cluster.BackupRestoreRoutes;
import dev.swarm.cli.daemon.api.routes.cluster.JoinTokenRoutes;
import dev.swarm.cli.daemon.api.routes.cluster.ProxyRoutes;
import dev.swarm.cli.daemon.api.routes.cluster.RepositoryBackupRoutes;
import dev.swarm.cli.daemon.api.routes.cluster.SwarmRoutes;
import dev.swarm.cli.daemon.api.routes.cluster.SystemRoutes;
import dev.swarm.cli.daemon.api.routes.cluster.UserRoutes;
import dev.swarm.cli.daemon.api.routes.event.EventRoutes;
import dev.swarm.cli.daemon.api.routes.event.SwarmEventWatcher;
import dev.swarm.cli.daemon.api.routes.image.DistributionRoute;
import dev.swarm.cli.daemon.api.routes.image.ImageRoutes;
import dev.swarm.cli.daemon.api.routes.image.PushedImageRoutes;
import dev.swarm.cli.daemon.api.routes.image.RegistryLoginRoute;
import dev.swarm.cli.daemon.api.routes.monitoring.AlertRoutes;
import dev.swarm.cli.daemon.api.routes.monitoring.EventHistoryRoutes;
import dev.swarm.cli.daemon.api.routes.monitoring.HealthRoutes;
import dev.swarm.cli.daemon.api.routes.monitoring.StateRoutes;
import dev.swarm.cli.daemon.api.routes.monitoring.StatsRoutes;
import dev.swarm.cli.daemon.api.routes.monitoring.WhatIfRoute;
import dev.swarm.cli.daemon.api.routes.network.ContainerRoutes;
import dev.swarm.cli.daemon.api.routes.network.NetworkAttachmentRoutes;
import dev.swarm.cli.daemon.api.routes.network.NetworkPruneRoute;
import dev.swarm.cli.daemon.api.routes.network.NetworkRoutes;
import dev.swarm.cli.daemon.api.routes.node.ClusterVolumeRoutes;
import dev.swarm.cli.daemon.api.routes.node.DrainRoutes;
import dev.swarm.cli.daemon.api.routes.node.MaintenanceRoutes;
import dev.swarm.cli.daemon.api.routes.node.NodeRoutes;
import dev.swarm.cli.daemon.api.routes.node.RoleChangeWaiter;
import dev.swarm.cli.daemon.api.routes.node.VolumeRoutes;
import dev.swarm.cli.daemon.api.routes.service.JobRoutes;
import dev.swarm.cli.daemon.api.routes.service.ServiceRoutes;
import dev.swarm.cli.daemon.api.routes.service.TaskMoveRoutes;
import dev.swarm.cli.daemon.api.routes.service.UpdateRoutes;
import dev.swarm.cli.daemon.api.routes.stack.ConfigOperations;
import dev.swarm.cli.daemon.api.routes.stack.DeployRoutes;
import dev.swarm.cli.daemon.api.routes.stack.ProjectRoutes;
import dev.swarm.cli.daemon.api.routes.stack.ProjectRoutes.Command;
import dev.swarm.cli.daemon.api.routes.stack.RevisionRoutes;
import dev.swarm.cli.daemon.api.routes.stack.SecretOperations;
import dev.swarm.cli.daemon.api.routes.stack.SecretOrConfigRoutes;
import dev.swarm.cli.daemon.api.routes.task.ExecRoute;
import dev.swarm.cli.daemon.api.routes.task.LogRoutes;
import dev.swarm.cli.daemon.api.routes.task.TaskRoutes;
import dev.swarm.cli.daemon.api.users.UserPort;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import io.grpc.Channel;
import io.grpc.Context;
import java.util.List;
import java.util.Optional;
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
   * @param engine the engine whose containers, networks, events and settings the routes may use
   * @param open non-loopback listen addresses without TLS, for warnings
   * @param serving cancelled when the server stops
   */
  public static List<Route> of(
      AdvertisedApiVersions advertisedApiVersions,
      Optional<LocalEngineClient> engine,
      LocalSwarmOperations node,
      Supplier<Channel> leader,
      IdSource ids,
      SwarmEventWatcher swarmEventWatcher,
      Clock clock,
      List<String> open,
      UserPort userPort,
      Context serving) {
    LeaderGrpcClient client = new LeaderGrpcClient(node, leader);
    SystemRoutes system =
        new SystemRoutes(
            advertisedApiVersions, node, client, engine, open, () -> userPort.problem());
    SwarmRoutes swarm = new SwarmRoutes(client, node);
    AdoptionRoutes adoption = new AdoptionRoutes(node);
    HealthRoutes health = new HealthRoutes(node);
    AlertRoutes alerts = new AlertRoutes(client);
    MaintenanceRoutes maintenance = new MaintenanceRoutes(client);
    BackupRestoreRoutes recovery = new BackupRestoreRoutes(node, client);
    JoinTokenRoutes invitations = new JoinTokenRoutes(client);
    UserRoutes users = new UserRoutes(client, userPort);
    NodeRoutes nodes = new NodeRoutes(client, new RoleChangeWaiter(client));
    DrainRoutes drains = new DrainRoutes(client);
    RepositoryBackupRoutes backups = new RepositoryBackupRoutes(node, client);
    ProxyRoutes proxy = new ProxyRoutes(client);
    VolumeRoutes volumes = new VolumeRoutes(client);
    ClusterVolumeRoutes clusterVolumes = new ClusterVolumeRoutes(client, node, engine);
    ImageRoutes images = new ImageRoutes(client);
    PushedImageRoutes pushed = new PushedImageRoutes(client);
    ServiceRoutes services = new ServiceRoutes(client, ids, engine);
    TaskMoveRoutes moves = new TaskMoveRoutes(client);
    UpdateRoutes updates = new UpdateRoutes(client);
    JobRoutes jobs = new JobRoutes(client);
    TaskRoutes tasks = new TaskRoutes(client);
    var secrets = new SecretOrConfigRoutes<>(new SecretOperations(client));
    var configs = new SecretOrConfigRoutes<>(new ConfigOperations(client));
    RevisionRoutes revisions = new RevisionRoutes(client);
    NetworkRoutes networks = new NetworkRoutes(client, node, engine);
    DeployRoutes deploys = new DeployRoutes(client, networks);
    ProjectRoutes projects = new ProjectRoutes(client);
    NetworkPruneRoute pruning = new NetworkPruneRoute(client, node, engine, clock);
    ContainerRoutes containers = new ContainerRoutes(node, engine);
    NetworkAttachmentRoutes attachmentRoutes = new NetworkAttachmentRoutes(node, engine);
    EventRoutes events = new EventRoutes(swarmEventWatcher, engine, clock, serving);
    DistributionRoute registries = new DistributionRoute(advertisedApiVersions.engine());
    LogRoutes logs = new LogRoutes(client, clock, serving);
    return List.of(
        Route.of("GET", "/_ping", VIEWER, system::ping),
        Route.of("HEAD", "/_ping", VIEWER, system::pingHead),
        Route.of("GET", "/version", VIEWER, system::version),
        Route.of("GET", "/info", VIEWER, system::info),
        Route.of("GET", "/events", VIEWER, events::stream),
        Route.of("GET", "/swarm", VIEWER, swarm::inspect),
        Route.extension("GET", "/swarm/health", VIEWER, health::report),
        Route.extension("GET", "/swarm/states", VIEWER, new StateRoutes(client)::report),
        Route.extension("GET", "/swarm/alerts", ADMIN, alerts::list),
        Route.extension("POST", "/swarm/alerts", ADMIN, alerts::add),
        Route.extension("POST", "/swarm/alerts/silence", ADMIN, alerts::silence),
        Route.extension("POST", "/swarm/alerts/{name}/test", ADMIN, alerts::test),
        Route.extension("DELETE", "/swarm/alerts/{name}", ADMIN, alerts::remove),
        Route.extension("GET", "/swarm/events", VIEWER, new EventHistoryRoutes(client)::list),
        Route.extension("GET", "/swarm/stats", VIEWER, new StatsRoutes(client)::report),
        Route.extension("GET", "/swarm/maintenance", VIEWER, maintenance::inspect),
        Route.extension("POST", "/swarm/maintenance", ADMIN, maintenance::start),
        Route.extension("POST", "/swarm/maintenance/advance", ADMIN, maintenance::advance),
        Route.extension("POST", "/swarm/maintenance/resume", ADMIN, maintenance::resume),
        Route.extension("POST", "/swarm/maintenance/abort", ADMIN, maintenance::abort),
        Route.extension("POST", "/swarm/whatif", VIEWER, new WhatIfRoute(client)::predict),
        Route.extension(
            "POST",
            "/swarm/confirmations/withdraw",
            DEPLOYER,
            new ConfirmedRoutes(client)::withdraw),
        Route.extension("GET", "/swarm/join-tokens", ADMIN, invitations::list),
        Route.extension("POST", "/swarm/join-tokens", ADMIN, invitations::create),
        Route.extension("DELETE", "/swarm/join-tokens/{id}", ADMIN, invitations::remove),
        Route.extension("GET", "/swarm/whoami", VIEWER, users::caller),
        Route.extension("GET", "/swarm/user-access", ADMIN, users::access),
        Route.extension("POST", "/swarm/user-access", ADMIN, users::setAccess),
        Route.extension("GET", "/swarm/users", ADMIN, users::list),
        Route.extension("POST", "/swarm/users", ADMIN, users::create),
        Route.extension("POST", "/swarm/users/{name}/update", ADMIN, users::update),
        Route.extension("POST", "/swarm/users/{name}/renew", ADMIN, users::renew),
        Route.extension("DELETE", "/swarm/users/{name}", ADMIN, users::remove),
        Route.extension("GET", "/swarm/volumes", VIEWER, volumes::list),
        Route.extension("DELETE", "/swarm/volumes/{name}", DEPLOYER, volumes::remove),
        Route.extension("POST", "/swarm/volumes/{name}/resolve", ADMIN, volumes::resolve),
        Route.extension("POST", "/swarm/volumes/{name}/hand-over", ADMIN, volumes::handOver),
        Route.extension("POST", "/swarm/volumes/{name}/move", ADMIN, volumes::move),
        Route.extension("GET", "/swarm/volumes/{name}/move", VIEWER, volumes::moveStatus),
        Route.extension("POST", "/swarm/volumes/{name}/cancel-move", ADMIN, volumes::cancelMove),
        Route.extension("POST", "/swarm/volumes/{name}/export", DEPLOYER, volumes::exportArchive),
        Route.extension("POST", "/swarm/volumes/{name}/import", ADMIN, volumes::importArchive),
        Route.extension("POST", "/swarm/volumes/{name}/sync", DEPLOYER, volumes::sync),
        Route.extension("GET", "/swarm/images", VIEWER, images::list),
        Route.extension("POST", "/swarm/images/prune", ADMIN, images::prune),
        Route.extension("POST", "/swarm/images/pushes", DEPLOYER, pushed::begin),
        Route.extension("POST", "/swarm/images/pushes/{id}/layer", DEPLOYER, pushed::upload),
        Route.extension("POST", "/swarm/images/pushes/{id}/finish", DEPLOYER, pushed::finish),
        Route.extension("GET", "/swarm/images/pushed", VIEWER, pushed::list),
        Route.extension("POST", "/swarm/images/pushed/export", ADMIN, pushed::exportBlob),
        Route.extension("POST", "/swarm/images/pushed/remove", DEPLOYER, pushed::remove),
        Route.extension("POST", "/swarm/backup", ADMIN, local(recovery::backup)),
        Route.extension(
            "POST", "/swarm/restore", ADMIN, local(watched(recovery::restore, swarmEventWatcher))),
        Route.extension("GET", "/swarm/restore", ADMIN, recovery::describe),
        Route.extension("POST", "/swarm/restore/finish", ADMIN, recovery::finish),
        Route.extension(
            "POST",
            "/swarm/restore/from",
            ADMIN,
            local(watched(backups::restoreFrom, swarmEventWatcher))),
        Route.extension(
            "POST",
            "/swarm/restore/drill",
            ADMIN,
            local(watched(backups::restoreDrill, swarmEventWatcher))),
        Route.extension("POST", "/swarm/backups/from", ADMIN, local(backups::listFrom)),
        Route.extension("POST", "/swarm/restore/continue", ADMIN, backups::continueRestore),
        Route.extension("GET", "/swarm/backups", VIEWER, backups::status),
        Route.extension("POST", "/swarm/backups/enable", ADMIN, backups::enable),
        Route.extension("POST", "/swarm/backups/disable", ADMIN, backups::disable),
        Route.extension("POST", "/swarm/backups/run", ADMIN, backups::run),
        Route.extension("POST", "/swarm/backups/restore", ADMIN, backups::restoreVolumes),
        Route.extension("GET", "/swarm/backups/operations/{id}", VIEWER, backups::operation),
        Route.extension("POST", "/swarm/volumes/{name}/restore", ADMIN, backups::restoreVolume),
        Route.extension("GET", "/swarm/proxy", VIEWER, proxy::status),
        Route.extension("POST", "/swarm/proxy/enable", ADMIN, proxy::enable),
        Route.extension("POST", "/swarm/proxy/update", ADMIN, proxy::update),
        Route.extension("POST", "/swarm/proxy/disable", ADMIN, proxy::disable),
        Route.extension("POST", "/swarm/proxy/certificate", ADMIN, proxy::updateDomain),
        Route.extension("POST", "/swarm/proxy/maintenance", DEPLOYER, proxy::updateMaintenance),
        Route.extension("POST", "/swarm/adopt/check", ADMIN, adoption::check),
        Route.extension(
            "POST", "/swarm/adopt", ADMIN, local(watched(adoption::adopt, swarmEventWatcher))),
        Route.extension("GET", "/swarm/adopt", ADMIN, adoption::status),
        Route.extension("POST", "/swarm/adopt/revert/check", ADMIN, adoption::checkRevert),
        Route.extension("POST", "/swarm/adopt/revert", ADMIN, local(adoption::revert)),
        Route.extension("POST", "/swarm/adopt/finish", ADMIN, local(adoption::finish)),
        Route.of("POST", "/swarm/init", ADMIN, local(watched(swarm::init, swarmEventWatcher))),
        Route.of("POST", "/swarm/join", ADMIN, local(watched(swarm::join, swarmEventWatcher))),
        Route.extension("POST", "/swarm/rejoin", ADMIN, local(swarm::rejoin)),
        Route.extension("POST", "/swarm/address", ADMIN, local(swarm::changeAddress)),
        Route.extension("POST", "/swarm/exec", DEPLOYER, new ExecRoute(client)::run),
        Route.of("POST", "/swarm/leave", ADMIN, local(swarm::leave)),
        Route.of("POST", "/swarm/update", ADMIN, swarm::update),
        Route.of("GET", "/swarm/unlockkey", ADMIN, local(swarm::unlockKey)),
        Route.of("POST", "/swarm/unlock", ADMIN, local(swarm::unlock)),
        Route.of("GET", "/nodes", VIEWER, nodes::list),
        Route.of("GET", "/nodes/{id}", VIEWER, nodes::inspect),
        Route.of("DELETE", "/nodes/{id}", ADMIN, nodes::remove),
        Route.of("POST", "/nodes/{id}/update", ADMIN, nodes::update),
        Route.extension("POST", "/nodes/{id}/readmit", ADMIN, nodes::readmit),
        Route.extension("POST", "/nodes/{id}/drain", ADMIN, drains::start),
        Route.extension("GET", "/nodes/{id}/drain", VIEWER, drains::status),
        Route.of("GET", "/services", VIEWER, services::list),
        Route.of("POST", "/services/create", DEPLOYER, services::create),
        Route.of("GET", "/services/{id}", VIEWER, services::inspect),
        Route.of("DELETE", "/services/{id}", DEPLOYER, services::remove),
        Route.of("POST", "/services/{id}/update", DEPLOYER, services::update),
        Route.of("GET", "/services/{id}/logs", DEPLOYER, logs::ofService),
        Route.extension("POST", "/swarm/rebalance", ADMIN, moves::rebalance),
        Route.extension("POST", "/services/{id}/restart", DEPLOYER, moves::restart),
        Route.extension("POST", "/services/{id}/stop-timeout", DEPLOYER, moves::setStopTimeout),
        Route.extension("POST", "/services/{id}/promote", DEPLOYER, updates::promote),
        Route.extension("POST", "/services/{id}/pause", DEPLOYER, updates::pause),
        Route.extension("POST", "/services/{id}/resume", DEPLOYER, updates::resume),
        Route.extension("POST", "/stacks/{id}/cancel", DEPLOYER, deploys::cancel),
        Route.extension("POST", "/stacks/{id}/project", DEPLOYER, deploys::updateProject),
        Route.extension("POST", "/stacks/{id}/promote", DEPLOYER, updates::promoteStack),
        Route.extension("POST", "/services/{id}/runs", DEPLOYER, jobs::run),
        Route.extension("GET", "/services/{id}/runs", VIEWER, jobs::list),
        Route.extension("GET", "/services/{id}/moves", VIEWER, moves::progress),
        Route.of("GET", "/tasks", VIEWER, tasks::list),
        Route.of("GET", "/tasks/{id}", VIEWER, tasks::inspect),
        Route.of("GET", "/tasks/{id}/logs", DEPLOYER, logs::ofTask),
        Route.extension("GET", "/stacks/{name}/logs", DEPLOYER, logs::ofStack),
        Route.extension("GET", "/stacks/{name}/log-lines", DEPLOYER, logs::linesOfStack),
        Route.extension("GET", "/services/{id}/log-lines", DEPLOYER, logs::linesOfService),
        Route.extension("GET", "/tasks/{id}/log-lines", DEPLOYER, logs::linesOfTask),
        Route.of("GET", "/secrets", VIEWER, secrets::list).since(SECRETS_SINCE),
        Route.of("POST", "/secrets/create", DEPLOYER, secrets::create).since(SECRETS_SINCE),
        Route.of("GET", "/secrets/{id}", VIEWER, secrets::inspect).since(SECRETS_SINCE),
        Route.of("DELETE", "/secrets/{id}", DEPLOYER, secrets::remove).since(SECRETS_SINCE),
        Route.of("POST", "/secrets/{id}/update", DEPLOYER, secrets::update).since(SECRETS_SINCE),
        Route.of("GET", "/configs", VIEWER, configs::list).since(CONFIGS_SINCE),
        Route.of("POST", "/configs/create", DEPLOYER, configs::create).since(CONFIGS_SINCE),
        Route.of("GET", "/configs/{id}", VIEWER, configs::inspect).since(CONFIGS_SINCE),
        Route.of("DELETE", "/configs/{id}", DEPLOYER, configs::remove).since(CONFIGS_SINCE),
        Route.of("POST", "/configs/{id}/update", DEPLOYER, configs::update).since(CONFIGS_SINCE),
        Route.extension("POST", "/secrets/apply", DEPLOYER, revisions::applySecret),
        Route.extension("POST", "/secrets/{id}/rotate", DEPLOYER, revisions::rotateSecret),
        Route.extension("POST", "/configs/apply", DEPLOYER, revisions::applyConfig),
        Route.extension("POST", "/configs/{id}/rotate", DEPLOYER, revisions::rotateConfig),
        Route.extension("POST", "/stacks/{id}/deploy", DEPLOYER, deploys::deploy),
        Route.extension("GET", "/stacks/{id}/deploy", VIEWER, deploys::status),
        Route.extension("POST", "/stacks/{id}/plan", DEPLOYER, deploys::plan),
        Route.extension("GET", "/services/{id}/progress", VIEWER, deploys::serviceProgress),
        Route.extension("GET", "/stacks/{id}/revisions", VIEWER, revisions::list),
        Route.extension("POST", "/stacks/{id}/revisions", DEPLOYER, revisions::record),
        Route.extension("POST", "/stacks/{id}/revisions/finish", DEPLOYER, revisions::finish),
        Route.extension("DELETE", "/stacks/{id}/revisions", DEPLOYER, revisions::remove),
        Route.extension("POST", "/stacks/{id}/rollback", DEPLOYER, revisions::rollBack),
        Route.extension("GET", "/stacks", VIEWER, deploys::list),
        Route.extension("POST", "/stacks/{id}/stop", DEPLOYER, projects.run(Command.STOP)),
        Route.extension("POST", "/stacks/{id}/start", DEPLOYER, projects.run(Command.START)),
        Route.extension("POST", "/stacks/{id}/restart", DEPLOYER, projects.run(Command.RESTART)),
        Route.extension(
            "POST", "/preview/stacks/{id}/stop", DEPLOYER, projects.preview(Command.STOP)),
        Route.extension(
            "POST", "/preview/stacks/{id}/start", DEPLOYER, projects.preview(Command.START)),
        Route.extension(
            "POST", "/preview/stacks/{id}/restart", DEPLOYER, projects.preview(Command.RESTART)),
        Route.extension(
            "POST", "/preview/stacks/{id}/rollback", DEPLOYER, revisions::previewRollback),
        Route.extension("POST", "/preview/services/{id}/update", DEPLOYER, services::previewUpdate),
        Route.extension("POST", "/preview/services/{id}/restart", DEPLOYER, moves::previewRestart),
        Route.extension("DELETE", "/preview/services/{id}", DEPLOYER, services::previewRemove),
        Route.extension(
            "POST", "/preview/services/{id}/promote", DEPLOYER, updates::previewPromote),
        Route.extension("POST", "/preview/services/{id}/pause", DEPLOYER, updates::previewPause),
        Route.extension("POST", "/preview/services/{id}/resume", DEPLOYER, updates::previewResume),
        Route.extension("POST", "/preview/services/{id}/runs", DEPLOYER, jobs::previewRun),
        Route.extension(
            "POST", "/preview/stacks/{id}/promote", DEPLOYER, updates::previewPromoteStack),
        Route.extension("POST", "/preview/stacks/{id}/cancel", DEPLOYER, deploys::previewCancel),
        Route.extension("POST", "/preview/swarm/volumes/{name}/move", ADMIN, volumes::previewMove),
        Route.extension(
            "POST", "/preview/swarm/volumes/{name}/cancel-move", ADMIN, volumes::previewCancelMove),
        Route.extension(
            "DELETE", "/preview/swarm/volumes/{name}", DEPLOYER, volumes::previewRemove),
        Route.extension(
            "POST", "/preview/swarm/volumes/{name}/resolve", ADMIN, volumes::previewResolve),
        Route.extension("POST", "/preview/nodes/{id}/update", ADMIN, nodes::previewUpdate),
        Route.extension("POST", "/preview/nodes/{id}/drain", ADMIN, drains::preview),
        Route.extension("POST", "/preview/swarm/backups/run", ADMIN, backups::previewRun),
        Route.extension("POST", "/preview/swarm/backups/restore", ADMIN, backups::previewRestore),
        Route.extension("POST", "/preview/swarm/proxy/certificate", ADMIN, proxy::previewDomain),
        Route.extension(
            "POST", "/preview/swarm/proxy/maintenance", DEPLOYER, proxy::previewMaintenance),
        Route.of("GET", "/distribution/{image...}/json", DEPLOYER, registries::inspect),
        Route.of("POST", "/auth", DEPLOYER, RegistryLoginRoute::logIn),
        Route.of("GET", "/containers/json", ADMIN, containers::list),
        Route.of("GET", "/containers/{id}/json", ADMIN, containers::inspect),
        Route.of("POST", "/containers/create", ADMIN, local(attachmentRoutes::create)),
        Route.of("POST", "/networks/{id}/connect", ADMIN, local(attachmentRoutes::connect)),
        Route.of("POST", "/networks/{id}/disconnect", ADMIN, local(attachmentRoutes::disconnect)),
        Route.of("GET", "/volumes", VIEWER, clusterVolumes::list),
        Route.of("POST", "/volumes/create", ADMIN, clusterVolumes::create),
        Route.of("GET", "/volumes/{name}", VIEWER, clusterVolumes::inspect),
        Route.of("PUT", "/volumes/{name}", ADMIN, clusterVolumes::update)
            .since(ClusterVolumeRoutes.SINCE),
        Route.of("DELETE", "/volumes/{name}", DEPLOYER, clusterVolumes::remove),
        Route.of("GET", "/networks", VIEWER, networks::list),
        Route.of("GET", "/networks/", VIEWER, networks::list),
        Route.of("POST", "/networks/create", DEPLOYER, networks::create),
        Route.of("POST", "/networks/prune", ADMIN, local(pruning::prune)),
        Route.of("GET", "/networks/{id}", VIEWER, networks::inspect),
        Route.of("DELETE", "/networks/{id}", DEPLOYER, networks::remove));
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

  /** Wraps a handler that acts on this node, so that the leader cannot audit the request. */
  private static Route.Action local(Route.Action action) {
    return apiExchange -> {
      apiExchange.auditLocally();
      action.run(apiExchange);
    };
  }
}
