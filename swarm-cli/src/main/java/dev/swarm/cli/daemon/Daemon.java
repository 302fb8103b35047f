package dev.swarm.cli.daemon;

import dev.swarm.cli.config.Build;
import dev.swarm.cli.daemon.metrics.MetricsServer;
import dev.swarm.cli.daemon.metrics.NodeMetrics;
import dev.swarm.cli.daemon.options.DaemonOptions;
import dev.swarm.cli.daemon.tasksocket.TaskApiSocketFile;
import dev.swarm.cli.doctor.HostCheckRunner;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.node.SwarmNode;
import dev.swarm.worker.runtime.host.EnginePlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running daemon: a swarm node and the servers through which clients reach it. */
public final class Daemon implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

  private final DaemonShutdownCoordinator shutdown = new DaemonShutdownCoordinator();
  private final ThreadEventLoop timers =
      new ThreadEventLoop(
          "swarm-daemon-timers",
          failure ->
              LOG.error(
                  "internal error in a scheduled background job of the swarm daemon", failure));
  private final SwarmNode node;
  private final ApiServers servers;
  private final ServerCertificates certificates;
  private final Optional<MetricsServer> metrics;

  private Daemon(
      SwarmNode node,
      ApiServers servers,
      ServerCertificates certificates,
      Optional<MetricsServer> metrics) {
    this.certificates = certificates;
    this.node = node;
    this.servers = servers;
    this.metrics = metrics;
  }

  /**
   * Starts the daemon and returns once the node has resumed its membership. The API socket is
   * already served while the node loads its state.
   *
   * @param handedIn the network plugin on a socket inherited from systemd, if any
   */
  public static Daemon start(DaemonOptions options, Optional<EnginePlugin> handedIn)
      throws IOException {
    SwarmNode.Builder builder = SwarmNodeBuilderFactory.builder(options, handedIn);
    options.bootstrap().ifPresent(builder::bootstrap);
    ServerCertificates certificates = new ServerCertificates(options);
    SwarmNode node = builder.conditions(() -> certificates.conditions(Instant.now())).open();
    @Nullable ApiServers servers = null;
    Optional<MetricsServer> metrics = Optional.empty();
    boolean started = false;
    try {
      metrics = serveMetrics(options, node);
      prepareTaskSocket(options);
      var loaded = new CountDownLatch(1);
      CompletableFuture<Void> resumed = resume(node, loaded);
      try {
        servers = ApiServers.open(options, node, loaded);
      } finally {
        await(resumed);
      }
      started = true;
    } finally {
      if (!started) {
        metrics.ifPresent(MetricsServer::close);
        Optional.ofNullable(servers).ifPresent(Daemon::discard);
        options.taskSocket().ifPresent(Daemon::discard);
        node.close();
      }
    }
    options.engine().ifPresent(Daemon::warnOfMissing);
    Daemon daemon = new Daemon(node, servers, certificates, metrics);
    CertificateTestHooks.rotateCertificates(node, daemon.timers);
    Runtime.getRuntime().addShutdownHook(new Thread(daemon::shutDown, "swarm-shutdown"));
    LOG.info("version {}, commit {}", Build.VERSION, Build.commit());
    LOG.info("serving on {}", options.listen());
    SystemdNotifier.ready();
    if (handedIn.isPresent() || options.enginePlugins().isPresent()) {
      options.engine().ifPresent(Daemon::checkHost);
    }
    options.dashboard().ifPresent(standing -> LOG.info("the dashboard is at {}", standing.url()));
    return daemon;
  }

  /**
   * Loads the node's saved state on another thread, then counts down {@code loaded}, even on
   * failure.
   */
  private static CompletableFuture<Void> resume(SwarmNode node, CountDownLatch loaded) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            node.resume();
          } catch (IOException e) {
            throw new CompletionException(e);
          } finally {
            loaded.countDown();
          }
        },
        Thread.ofPlatform().name("swarm-resume")::start);
  }

  private static void await(CompletableFuture<Void> result) throws IOException {
    try {
      result.join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case Error cause -> throw cause;
        case null, default -> throw e;
      }
    }
  }

  /** Closes the servers after a failed start. Never throws, which would hide the startup error. */
  private static void discard(ApiServers servers) {
    try {
      servers.close();
    } catch (IOException e) {
      LOG.warn("cannot close the API servers: {}", Reason.of(e));
    }
  }

  /**
   * Deletes the stale Unix socket through which containers called the previous daemon's API, so
   * that no resumed task mounts it.
   */
  private static void prepareTaskSocket(DaemonOptions options) throws IOException {
    if (options.engine().isEmpty()) {
      return;
    }
    if (!TaskApiSocketFile.isSupported()) {
      LOG.info(
          "tasks that mount the Docker socket cannot call the swarm API through it; to enable swarm"
              + " API calls, run the swarm daemon as root with write access to /run");
      return;
    }
    TaskApiSocketFile socket = TaskApiSocketFile.of(options.dataDir(), options.engine().get());
    if (options.servesTasks()) {
      socket.prepare();
    } else {
      socket.delete();
    }
  }

  /**
   * Deletes the containers' API socket after a failed start. Only logs errors, so as not to hide
   * why the start failed.
   */
  private static void discard(TaskApiSocketFile socket) {
    try {
      socket.delete();
    } catch (IOException e) {
      LOG.warn("cannot delete {}: {}", socket.path(), Reason.of(e));
    }
  }

  private static Optional<MetricsServer> serveMetrics(DaemonOptions options, SwarmNode node)
      throws IOException {
    if (options.metrics().isEmpty()) {
      return Optional.empty();
    }
    DaemonOptions.MetricsEndpoint served = options.metrics().get();
    served
        .nodeMetrics()
        .watch(() ->
            new NodeMetrics.NodeMembership(
                node.clusterId().orElse(""), node.status().nodeId(), node.manager()));
    return Optional.of(MetricsServer.start(served.address(), served.nodeMetrics()));
  }

  /**
   * Checks the host's tools, kernel, clock and container engine on a background thread, and logs
   * any problems.
   */
  private static void checkHost(Path engine) {
    Thread.startVirtualThread(() -> HostCheckRunner.atStartUp(engine, LOG::warn, LOG::info));
  }

  private static void warnOfMissing(Path engine) {
    if (!Files.exists(engine)) {
      LOG.warn(
          "no container engine found at {}: this node accepts tasks once the engine is available;"
              + " use --engine to set another socket, or --engine none",
          engine);
    }
  }

  /**
   * Waits for SIGTERM or SIGINT, stops the servers and the node, and returns the exit code.
   *
   * @param print receives error messages
   */
  public int run(Consumer<String> print) throws InterruptedException {
    return shutdown.awaitAndClose(this, print);
  }

  /**
   * Rereads the TLS files, and sets the default listen and advertise addresses for the next init or
   * join.
   *
   * @throws IOException if a TLS file cannot be used; nothing has then changed
   */
  public void reload(DaemonOptions options) throws IOException {
    servers.reloadCertificates();
    certificates.reread();
    node.setDefaultAddresses(options.listenAddr(), options.defaultAdvertiseAddr());
  }

  private void shutDown() {
    // Without the halt, the JVM could exit with 143 after a graceful stop.
    Runtime.getRuntime().halt(shutdown.requestAndAwait());
  }

  @Override
  public void close() throws IOException {
    metrics.ifPresent(MetricsServer::close);
    timers.close();
    try (node) {
      servers.close();
    }
    LOG.info("the swarm daemon stopped; tasks keep running");
  }
}
