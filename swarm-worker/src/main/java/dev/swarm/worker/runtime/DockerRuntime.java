package dev.swarm.worker.runtime;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Privilege;
import dev.swarm.worker.api.ImagePulls;
import dev.swarm.worker.api.ProxyRequests;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.runtime.host.DockerOptions;
import dev.swarm.worker.runtime.host.EnginePlugin;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Configures a node to run container tasks on Docker Engine, optionally with overlay networks.
 *
 * <p>Overlay networks need the optional dependencies {@code jetty-server} and {@code
 * jetty-unixdomain-server}, root privileges, and the commands {@code ip} and {@code nft}. Only one
 * node per host can provide overlay networks.
 */
@PublicApi
public final class DockerRuntime {
  private final DockerOptions options;

  private DockerRuntime(DockerOptions options) {
    this.options = options;
  }

  /**
   * Returns a builder for a runtime.
   *
   * @param socket Docker Engine's Unix socket, usually {@code /var/run/docker.sock}; the engine may
   *     start later
   */
  public static Builder builder(Path socket) {
    Arguments.notNull("socket", socket);
    return new Builder(Optional.of(socket.toAbsolutePath()));
  }

  /**
   * Returns a builder for a runtime without a Docker socket. It runs no container tasks, but can
   * maintain existing containers' networks.
   */
  public static Builder withoutEngine() {
    return new Builder(Optional.empty());
  }

  /**
   * Returns the options, for the node.
   *
   * @hidden
   */
  @PublicApi.Excluded
  public DockerOptions options() {
    return options;
  }

  /** Collects the options of a {@link DockerRuntime}. */
  public static final class Builder {
    private final Optional<Path> socket;
    private Optional<Path> pluginDirectory = Optional.empty();
    private Optional<EnginePlugin> inheritedPlugin = Optional.empty();
    private Optional<List<String>> dnsStandIn = Optional.empty();
    private boolean gossip = true;
    private boolean publishIpv6;
    private Optional<Path> registryConfig = Optional.empty();
    private boolean preferLocalImages;
    private Set<Privilege> privileges = Set.of();
    private ImagePulls pulls = ImagePulls.UNWATCHED;
    private ProxyRequests proxyRequests = ProxyRequests.UNWATCHED;
    private UnaryOperator<Engine> decorator = UnaryOperator.identity();

    private Builder(Optional<Path> socket) {
      this.socket = socket;
    }

    /**
     * Enables overlay networks, service discovery and the routing mesh. If the host cannot provide
     * them, the node logs the reason and runs without them.
     *
     * @param pluginDirectory where the engine finds plugins, usually {@code /run/docker/plugins}
     */
    public Builder overlayNetworks(Path pluginDirectory) {
      Arguments.notNull("pluginDirectory", pluginDirectory);
      this.pluginDirectory = Optional.of(pluginDirectory);
      return this;
    }

    /**
     * Enables overlay networks with a running network plugin, whose socket came from systemd. The
     * node closes the plugin.
     *
     * @hidden
     */
    @PublicApi.Excluded
    public Builder inheritedPlugin(EnginePlugin plugin) {
      Arguments.notNull("plugin", plugin);
      inheritedPlugin = Optional.of(plugin);
      return this;
    }

    /**
     * Sets the command that answers the containers' DNS queries from when the node closes until it
     * opens again.
     *
     * @hidden
     */
    @PublicApi.Excluded
    public Builder dnsStandIn(List<String> command) {
      Arguments.notNull("command", command);
      dnsStandIn = Optional.of(List.copyOf(command));
      return this;
    }

    /** Whether to exchange endpoints with Docker Engine nodes on port 7946. On by default. */
    public Builder gossip(boolean enabled) {
      gossip = enabled;
      return this;
    }

    /** Whether published ports also accept IPv6 clients. Off by default. */
    public Builder publishIpv6(boolean enabled) {
      publishIpv6 = enabled;
      return this;
    }

    /** A Docker configuration directory with this node's own registry credentials. */
    public Builder registryConfig(Path directory) {
      Arguments.notNull("directory", directory);
      registryConfig = Optional.of(directory);
      return this;
    }

    /**
     * Whether to skip all image pulls and use only images that the engine already has. Off by
     * default.
     */
    public Builder preferLocalImages(boolean enabled) {
      preferLocalImages = enabled;
      return this;
    }

    /** The privileges that tasks may have on this node. None by default. */
    public Builder allowPrivileges(Set<Privilege> allowed) {
      Arguments.notNull("allowed", allowed);
      privileges = Set.copyOf(allowed);
      return this;
    }

    /** Receives a notification for each image pull, for metrics. */
    public Builder imagePulls(ImagePulls listener) {
      Arguments.notNull("listener", listener);
      pulls = listener;
      return this;
    }

    /** Receives a notification for each request to this node's HTTPS proxy, for metrics. */
    public Builder proxyRequests(ProxyRequests listener) {
      Arguments.notNull("listener", listener);
      proxyRequests = listener;
      return this;
    }

    /** Wraps the engine, for example to adjust tasks before their containers are created. */
    public Builder decorator(UnaryOperator<Engine> wrapper) {
      Arguments.notNull("wrapper", wrapper);
      decorator = wrapper;
      return this;
    }

    public DockerRuntime build() {
      return new DockerRuntime(
          new DockerOptions(
              socket,
              pluginDirectory,
              inheritedPlugin,
              dnsStandIn,
              gossip,
              publishIpv6,
              registryConfig,
              preferLocalImages,
              privileges,
              pulls,
              proxyRequests,
              decorator));
    }
  }
}
