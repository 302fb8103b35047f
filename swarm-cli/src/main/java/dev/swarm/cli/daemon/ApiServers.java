package dev.swarm.cli.daemon;

import dev.swarm.cli.daemon.api.EngineApiServer;
import dev.swarm.cli.daemon.api.ReadOnlySocketServer;
import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.TlsCertificateFiles.PendingReload;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.proxy.UnixSocketEngineClient;
import dev.swarm.cli.daemon.api.routes.backend.SwarmNodeApiAdapter;
import dev.swarm.cli.daemon.dashboard.DashboardServer;
import dev.swarm.cli.daemon.options.DaemonOptions;
import dev.swarm.cli.daemon.tasksocket.DockerSocketMountRedirector;
import dev.swarm.cli.daemon.tasksocket.SocketRemounter;
import dev.swarm.cli.daemon.tasksocket.TaskApiSocketFile;
import dev.swarm.cli.daemon.tasksocket.UnrestrictedSockets;
import dev.swarm.core.api.IdSource;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.RandomIds;
import dev.swarm.node.SwarmNode;
import dev.swarm.worker.engine.Engine;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** The daemon's HTTP servers for clients: the Engine API and the optional dashboard. */
final class ApiServers implements AutoCloseable {
  private static final long SOCKET_CHECK_SECONDS = 1;
  private static final long PERMISSION_CHECK_SECONDS = 5;
  private static final Duration HOLD_WHILE_LOADING = Duration.ofSeconds(20);

  private final EngineApiServer api;
  private final Optional<ReadOnlySocketServer> readOnly;
  private final Optional<TaskApiSocketFile> taskSocket;
  private final Optional<SocketRemounter> mounts;
  private final ScheduledExecutorService checks =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofVirtual().name("socket-mounts").factory());
  private final Optional<DashboardServer> dashboard;

  private ApiServers(
      DaemonOptions options,
      EngineApiServer api,
      Optional<ReadOnlySocketServer> readOnly,
      Optional<DashboardServer> dashboard) {
    this.readOnly = readOnly;
    this.api = api;
    this.dashboard = dashboard;
    taskSocket = options.taskSocket();
    mounts =
        options
            .engine()
            .filter(_ -> TaskApiSocketFile.isSupported())
            .map(engine -> mounts(options, engine));
    mounts.ifPresent(each -> checks.execute(() -> check(each)));
  }

  private void check(SocketRemounter remounter) {
    remounter.reconcile();
    var _ =
        checks.schedule(
            () -> check(remounter),
            remounter.isDone() ? PERMISSION_CHECK_SECONDS : SOCKET_CHECK_SECONDS,
            TimeUnit.SECONDS);
  }

  /** Returns the engine decorator that gives tasks these servers' sockets. */
  static UnaryOperator<Engine> redirector(DaemonOptions options, TaskApiSocketFile socket) {
    List<Path> sockets = new ArrayList<>(options.listen().sockets());
    sockets.addAll(List.of(socket.path(), socket.engine()));
    UnrestrictedSockets unrestricted =
        new UnrestrictedSockets(
            sockets, lookup -> Thread.ofPlatform().daemon().name("mount-check").start(lookup));
    return engine -> new DockerSocketMountRedirector(engine, socket, unrestricted);
  }

  private static SocketRemounter mounts(DaemonOptions options, Path engine) {
    return new SocketRemounter(
        TaskApiSocketFile.of(options.dataDir(), engine),
        options.servesTasks(),
        options.listen().sockets(),
        Thread.ofPlatform().daemon().name("socket-remount").factory());
  }

  /**
   * Starts the Engine API server and the optional dashboard.
   *
   * @param loaded opens when {@link SwarmNode#resume} has ended, even if it failed
   */
  static ApiServers open(DaemonOptions options, SwarmNode node, CountDownLatch loaded)
      throws IOException {
    SwarmNodeApiAdapter adapter =
        new SwarmNodeApiAdapter(node, loaded, HOLD_WHILE_LOADING, new SystemClock());
    IdSource ids = new RandomIds(new SecureRandom());
    DaemonVersionAndHostInfo identity = HostInfoReader.identity(options.hostname());
    Optional<LocalEngineClient> engine =
        options.engine().map(socket -> new UnixSocketEngineClient(socket, new SystemClock()));
    EngineApiServer api =
        EngineApiServer.start(
            options
                .taskSocket()
                .map(TaskApiSocketFile::path)
                .map(options.listen()::withTaskSocket)
                .orElse(options.listen()),
            identity,
            adapter,
            adapter::leader,
            ids,
            new SystemClock(),
            engine);
    options.metrics().ifPresent(served -> api.logTo(served.nodeMetrics().requests()));
    Optional<ReadOnlySocketServer> readOnly = Optional.empty();
    try {
      if (options.taskSocket().isPresent()) {
        Path socket = options.taskSocket().get().readOnly().path();
        readOnly =
            Optional.of(
                ReadOnlySocketServer.start(
                    socket,
                    identity,
                    adapter,
                    node::nodeChannel,
                    engine.orElseThrow(),
                    new SystemClock()));
      }
      Optional<DashboardServer> dashboard = Optional.empty();
      if (options.dashboard().isPresent()) {
        dashboard = Optional.of(options.dashboard().get().start(ids, new SystemClock()));
      }
      return new ApiServers(options, api, readOnly, dashboard);
    } catch (IOException | RuntimeException e) {
      readOnly.ifPresent(ReadOnlySocketServer::close);
      api.close();
      throw e;
    }
  }

  /**
   * Reloads the TLS files of the API and dashboard servers. New connections use them.
   *
   * @throws IOException if a file cannot be used; the message names it, and both servers keep their
   *     certificates
   */
  void reloadCertificates() throws IOException {
    List<PendingReload> reloads = new ArrayList<>(api.rereadCertificates());
    if (dashboard.isPresent()) {
      reloads.addAll(dashboard.get().rereadCertificates());
    }
    for (PendingReload reload : reloads) {
      reload.apply();
    }
  }

  @Override
  public void close() throws IOException {
    checks.shutdownNow();
    mounts.ifPresent(SocketRemounter::close);
    readOnly.ifPresent(ReadOnlySocketServer::close);
    try {
      if (dashboard.isPresent()) {
        dashboard.get().close();
      }
    } finally {
      api.close();
    }
    if (taskSocket.isPresent()) {
      taskSocket.get().delete();
    }
  }
}
