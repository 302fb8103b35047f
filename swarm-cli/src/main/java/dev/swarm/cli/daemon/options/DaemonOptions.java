package dev.swarm.cli.daemon.options;

import dev.swarm.cli.daemon.api.EngineApiServer.ListenAddresses;
import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
import dev.swarm.cli.daemon.metrics.NodeMetrics;
import dev.swarm.cli.daemon.tasksocket.TaskApiSocketFile;
import dev.swarm.core.api.Privilege;
import dev.swarm.node.bootstrap.Bootstrap;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The validated options of a daemon.
 *
 * @param listen the addresses of the Engine API
 * @param engine the container engine's socket, if there is an engine
 * @param enginePlugins the engine's plugin directory, if overlay networks are enabled
 * @param servesTasks whether tasks that mount the engine's socket get the swarm API
 * @param registryConfig the Docker configuration directory with this node's registry credentials
 * @param privileges the privileges that tasks may have on this node
 * @param gossips whether the node exchanges endpoints with Docker Engine nodes
 * @param publishesIpv6 whether published ports also accept IPv6 clients
 * @param allowsExec whether managers may run commands in this node's tasks
 * @param processes the settings of the process runtime, if it is enabled
 * @param listenAddr the manager's listen address, unless init or join sets one
 * @param defaultAdvertiseAddr the advertise address, unless init or join sets one
 * @param bootstrap the settings of the automatic bootstrap, if it is enabled
 */
public record DaemonOptions(
    Path dataDir,
    ListenAddresses listen,
    Optional<Path> engine,
    Optional<Path> enginePlugins,
    boolean servesTasks,
    Optional<Path> registryConfig,
    Set<Privilege> privileges,
    boolean gossips,
    boolean publishesIpv6,
    boolean allowsExec,
    Optional<ProcessRuntimeOptions> processes,
    String listenAddr,
    String defaultAdvertiseAddr,
    String hostname,
    Optional<MetricsEndpoint> metrics,
    Optional<DashboardOptions> dashboard,
    Optional<Bootstrap> bootstrap) {
  /** The metrics listen address, and the lazily created metrics to serve there. */
  public static final class MetricsEndpoint {
    private final InetSocketAddress address;
    private final boolean serviceNames;
    private @Nullable NodeMetrics nodeMetrics;

    MetricsEndpoint(InetSocketAddress address, boolean serviceNames) {
      this.address = address;
      this.serviceNames = serviceNames;
    }

    public InetSocketAddress address() {
      return address;
    }

    public synchronized NodeMetrics nodeMetrics() {
      if (nodeMetrics == null) {
        nodeMetrics = new NodeMetrics(serviceNames);
      }
      return nodeMetrics;
    }
  }

  /** Returns the API socket that tasks get in place of the Docker socket, if enabled. */
  public Optional<TaskApiSocketFile> taskSocket() {
    return engine.filter(_ -> servesTasks).map(socket -> TaskApiSocketFile.of(dataDir, socket));
  }

  /** Returns the TLS files of the API and the dashboard. */
  public List<TlsCertificateFiles> tlsFiles() {
    return Stream.concat(
            listen().tcp().stream().flatMap(address -> address.tls().stream()),
            dashboard().map(DashboardOptions::tls).stream())
        .toList();
  }
}
