package dev.swarm.cli.node.daemon;

import dev.swarm.cli.node.bootstrap.Bootstrap;
import dev.swarm.cli.node.metrics.MetricsServer;
import dev.swarm.cli.node.plugin.EnginePlugin;
import dev.swarm.cli.node.tasksocket.TaskSocket;
import dev.swarm.core.port.Reason;
import dev.swarm.manager.RandomIds;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running daemon: the node, and the socket by which clients reach it. */
final class Daemon implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);
  private static final Set<StandardOpenOption> LOCK_FILE =
      Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final DaemonEnd end = new DaemonEnd();
  private final FileChannel lock;
  private final SwarmNode node;
  private final Front front;
  private final Optional<EnginePlugin> plugin;
  private final Optional<OwnNetworks> networks;
  private final Optional<MetricsServer> metrics;
  private final Optional<Bootstrap> bootstrap;

  private Daemon(
      FileChannel lock,
      SwarmNode node,
      Front front,
      Optional<EnginePlugin> plugin,
      Optional<OwnNetworks> networks,
      Optional<MetricsServer> metrics,
      Optional<Bootstrap> bootstrap) {
    this.lock = lock;
    this.plugin = plugin;
    this.networks = networks;
    this.node = node;
    this.front = front;
    this.metrics = metrics;
    this.bootstrap = bootstrap;
  }

  /**
   * Returns once clients are served: the socket appears when the node's swarm is restored.
   *
   * @param handedIn answers the engine already, where the service manager holds its socket
   */
  static Daemon start(DaemonOptions options, Optional<EnginePlugin> handedIn) throws IOException {
    FileChannel lock = lock(options.dataDir());
    Optional<EnginePlugin> plugin = handedIn.or(() -> plugin(options));
    Optional<OwnNetworks> networks = OwnNetworks.open(options, plugin);
    SwarmNode node = new SwarmNode(options, networks);
    @Nullable Front front = null;
    Optional<MetricsServer> metrics = Optional.empty();
    Optional<Bootstrap> bootstrap = Optional.empty();
    try {
      if (plugin.isPresent()) {
        plugin.get().keepNetworksIn(options.dataDir());
      }
      metrics = serveMetrics(options, node);
      prepareTaskSocket(options);
      node.restore();
      bootstrap = bootstrap(options, node);
      front = Front.open(options, node);
    } finally {
      if (front == null) {
        metrics.ifPresent(MetricsServer::close);
        bootstrap.ifPresent(Bootstrap::close);
        node.close();
        networks.ifPresent(OwnNetworks::close);
        options.taskSocket().ifPresent(Daemon::discard);
        close(plugin);
        lock.close();
      }
    }
    options.engine().ifPresent(Daemon::warnOfMissing);
    Daemon daemon = new Daemon(lock, node, front, plugin, networks, metrics, bootstrap);
    Runtime.getRuntime().addShutdownHook(new Thread(daemon::shutDown, "swarm-shutdown"));
    LOG.info("serving on {}", options.listen());
    ServiceManager.ready();
    options.dashboard().ifPresent(standing -> LOG.info("the dashboard is at {}", standing.url()));
    return daemon;
  }

  /** Runs before tasks are resumed, so that none of them mounts a previous daemon's socket. */
  private static void prepareTaskSocket(DaemonOptions options) throws IOException {
    if (options.engine().isEmpty()) {
      return;
    }
    if (!TaskSocket.isSupported()) {
      LOG.info(
          "tasks that mount the Docker socket cannot call the swarm API through it; to enable swarm"
              + " API calls, run the swarm daemon as root with write access to /run");
      return;
    }
    TaskSocket socket = TaskSocket.of(options.dataDir(), options.engine().get());
    if (options.servesTasks()) {
      socket.prepare();
    } else {
      socket.delete();
    }
  }

  /** Does not throw, so that the reason why the daemon did not start is reported. */
  private static void discard(TaskSocket socket) {
    try {
      socket.delete();
    } catch (IOException e) {
      LOG.warn("cannot delete {}: {}", socket.path(), Reason.of(e));
    }
  }

  private static Optional<Bootstrap> bootstrap(DaemonOptions options, SwarmNode node)
      throws IOException {
    if (options.bootstrap().isEmpty()) {
      return Optional.empty();
    }
    SecureRandom random = new SecureRandom();
    return Optional.of(
        Bootstrap.start(
            options.bootstrap().get(),
            options.dataDir().resolve("bootstrap"),
            new RandomIds(random).next(),
            new BootstrappedNode(node, options.defaultAdvertiseAddr()),
            Executors.newVirtualThreadPerTaskExecutor(),
            Membership::sleep,
            random));
  }

  private static Optional<MetricsServer> serveMetrics(DaemonOptions options, SwarmNode node)
      throws IOException {
    if (options.metrics().isEmpty()) {
      return Optional.empty();
    }
    DaemonOptions.ServedMetrics served = options.metrics().get();
    served.figures().watch(node::place);
    return Optional.of(MetricsServer.start(served.address(), served.figures()));
  }

  /** Without it the node has no networks that span nodes, and everything else. */
  private static Optional<EnginePlugin> plugin(DaemonOptions options) {
    if (options.enginePlugins().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(EnginePlugin.in(options.enginePlugins().get()));
    } catch (IOException e) {
      LOG.warn("overlay networks are unavailable on this node: {}", Reason.of(e));
      return Optional.empty();
    }
  }

  private static void close(Optional<EnginePlugin> plugin) throws IOException {
    if (plugin.isPresent()) {
      plugin.get().close();
    }
  }

  private static void warnOfMissing(Path engine) {
    if (!Files.exists(engine)) {
      LOG.warn(
          "no container engine found at {}: this node accepts tasks once the engine is available;"
              + " use --engine to set another socket, or --engine none",
          engine);
    }
  }

  /** Two daemons on one directory would destroy each other's state. */
  private static FileChannel lock(Path dataDir) throws IOException {
    FileChannel channel = openLock(dataDir);
    @Nullable FileLock held = null;
    try {
      held = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      // Held by this very process; the message below fits.
    }
    if (held == null) {
      channel.close();
      throw new IOException(
          "another daemon uses " + dataDir + ": start this daemon with a different --data-dir");
    }
    return channel;
  }

  private static FileChannel openLock(Path dataDir) throws IOException {
    Path file = dataDir.resolve("daemon.lock");
    try {
      Files.createDirectories(dataDir);
      FileChannel channel = FileChannel.open(file, LOCK_FILE, OWNER_ONLY);
      // Whoever may read a file can lock it; one that an older daemon made may be open to all.
      Files.setPosixFilePermissions(file, OWNER_ONLY.value());
      return channel;
    } catch (IOException e) {
      throw new IOException("--data-dir " + dataDir + " cannot be used: " + Reason.of(e), e);
    }
  }

  /**
   * Waits for SIGTERM or SIGINT, closes everything, and returns the exit code.
   *
   * @param say is told what did not go as it should
   */
  int run(Consumer<String> say) throws InterruptedException {
    return end.awaitAndClose(this, say);
  }

  /**
   * Takes up what a running daemon can: addresses for the next init or join, and the files of TLS
   * as they are now.
   *
   * @throws IOException in a sentence for the user; what was served with before stays
   */
  void reload(DaemonOptions options) throws IOException {
    front.reloadCertificates();
    node.useAddresses(options.listenAddr(), options.defaultAdvertiseAddr());
  }

  private void shutDown() {
    // Told to stop, it stopped: without this the JVM says 143 where it is the quicker one.
    Runtime.getRuntime().halt(end.ask());
  }

  @Override
  public void close() throws IOException {
    metrics.ifPresent(MetricsServer::close);
    bootstrap.ifPresent(Bootstrap::close);
    try {
      front.close();
    } finally {
      try {
        node.close();
      } finally {
        networks.ifPresent(OwnNetworks::close);
        close(plugin);
        lock.close();
      }
    }
    LOG.info("the swarm daemon stopped; tasks keep running");
  }
}
