package dev.swarm.cli.node.daemon;

import dev.swarm.cli.node.bootstrap.BootstrapOptions;
import dev.swarm.cli.node.engineapi.EngineApiServer.Listen;
import dev.swarm.cli.node.metrics.NodeMetrics;
import dev.swarm.cli.node.tasksocket.TaskSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Options that a daemon was started with.
 *
 * @param dataDir everything it keeps
 * @param listen where clients are served
 * @param engine the socket of the container engine, if there is one
 * @param enginePlugins where that looks for plugins, if ours is to be there
 * @param servesTasks whether tasks that mount the engine's socket get the swarm API
 * @param registryConfig the Docker configuration directory with this node's registry credentials
 * @param gossips whether stock engines are told of this node's containers
 * @param publishesIpv6 whether published ports also accept IPv6 clients
 * @param processes how this node runs plain processes, if it does
 * @param listenAddr where managers listen when init or join says nothing
 * @param defaultAdvertiseAddr what to advertise when init or join says nothing
 * @param hostname what the node calls itself
 * @param metrics where its figures are served, if they are
 * @param dashboard where browsers are served, if they are
 * @param bootstrap with whom it founds a swarm by itself, if it does
 */
record DaemonOptions(
    Path dataDir,
    Listen listen,
    Optional<Path> engine,
    Optional<Path> enginePlugins,
    boolean servesTasks,
    Optional<Path> registryConfig,
    boolean gossips, boolean publishesIpv6,
    Optional<ProcessSetup> processes,
    String listenAddr,
    String defaultAdvertiseAddr,
    String hostname,
    Optional<ServedMetrics> metrics,
    Optional<StandingDashboard> dashboard,
    Optional<BootstrapOptions> bootstrap) {
  /** Where a daemon's figures are to be had. Options that are only checked take none. */
  static final class ServedMetrics {
    private final InetSocketAddress address;
    private final boolean serviceNames;
    private @Nullable NodeMetrics figures;

    ServedMetrics(InetSocketAddress address, boolean serviceNames) {
      this.address = address;
      this.serviceNames = serviceNames;
    }

    InetSocketAddress address() {
      return address;
    }

    /** The figures, which are taken from the first call on. */
    synchronized NodeMetrics figures() {
      if (figures == null) {
        figures = new NodeMetrics(serviceNames);
      }
      return figures;
    }
  }

  /** The socket for tasks that mount the engine's socket, if this daemon serves it. */
  Optional<TaskSocket> taskSocket() {
    return engine.filter(_ -> servesTasks).map(socket -> TaskSocket.of(dataDir, socket));
  }
}
