package dev.swarm.cli.node.daemon;

import dev.swarm.cli.node.plugin.EnginePlugin;
import dev.swarm.core.gossip.TableRow;
import dev.swarm.core.kernel.NodeFacts;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.NetworkView;
import dev.swarm.core.port.Reason;
import dev.swarm.host.SystemClock;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.worker.network.Hearsay;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.KernelPrograms;
import dev.swarm.worker.network.Latecomers;
import dev.swarm.worker.network.NodeNamespaces;
import dev.swarm.worker.network.SystemDataPlane;
import dev.swarm.worker.network.SystemKernel;
import dev.swarm.worker.network.gossip.Gossip;
import dev.swarm.worker.network.names.InnerResolvers;
import dev.swarm.worker.network.names.Resolver;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import docker.swarmkit.v1.EncryptionKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What carries this machine's containers to other nodes: its kernel, the engine's driver and the
 * names. It is there as long as the daemon, in a cluster or not, for an engine may ask at any time.
 */
final class OwnNetworks implements FormerIdentities.Overlays, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OwnNetworks.class);
  private static final Path NAMESPACES = Path.of("/run/netns");
  private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");
  private static final int LEFT_SECONDS_MAX = 10;
  private static final int DNS_PORT = 53;
  private static final String MISSES_GOSSIP =
      "this node cannot run tasks on overlay networks: the swarm's managers run Docker Engine,"
          + " whose overlay networks require gossip (port 7946), but this daemon was started with"
          + " --no-gossip";

  private final ThreadEventLoop kernelLoop = loop("swarm-networks");
  private final ThreadEventLoop namesLoop = loop("swarm-names");
  private final ThreadEventLoop gossipLoop = loop("swarm-gossip");
  private final ThreadEventLoop gossipReader = loop("swarm-gossip-port");
  private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();
  private final NetworkPlugin plugin;
  private final NodeNamespaces namespaces;
  private final Resolver resolver;
  private final Latecomers latecomers;
  private final SystemDataPlane plane;
  private final Gossip gossip;
  private final boolean gossips;
  private volatile boolean missesGossip;

  private OwnNetworks(DaemonOptions options, NetworkPlugin plugin) throws KernelException {
    resolver =
        new Resolver(
            namesLoop,
            workers,
            NAMESPACES,
            RESOLV_CONF,
            (network, container) -> configured(plugin.nameservers(network, container)),
            new SecureRandom());
    KernelPrograms programs = new KernelPrograms(List.of(), workers);
    this.plugin = plugin;
    namespaces = new NodeNamespaces(programs);
    latecomers =
        new InnerResolvers(namesLoop, workers, programs, resolver::names, new SecureRandom());
    gossips = options.gossips();
    gossip =
        new Gossip(
            gossipLoop, gossipReader::execute, workers, new SystemClock(), new SecureRandom());
    plane =
        new SystemDataPlane(
            kernelLoop,
            new SystemKernel(programs),
            options.dataDir().resolve("networks"),
            new SystemDataPlane.Watcher() {
              @Override
              public void coming(NetworkView view) {
                resolver.expect(view);
              }

              @Override
              public void inPlace(NetworkView view) {
                NodeFacts facts = plane.facts();
                resolver.update(view, facts);
                if (options.gossips()) {
                  gossip.networks(view, facts.node());
                }
              }

              @Override
              public boolean tellsStock() {
                return options.gossips() && gossip.problem().isEmpty();
              }
            });
  }

  /** A daemon that cannot have them goes on without, says why, and so does the engine. */
  static Optional<OwnNetworks> open(DaemonOptions options, Optional<EnginePlugin> plugin) {
    if (plugin.isEmpty()) {
      return Optional.empty();
    }
    try {
      NetworkPlugin driver = plugin.get().plugin();
      OwnNetworks networks = new OwnNetworks(options, driver);
      networks.plane.serve(
          () -> {
            driver.connect(networks.plane, networks.plane);
            return driver.outlets();
          });
      return Optional.of(networks);
    } catch (KernelException e) {
      String why = "overlay networks are unavailable on this node: " + Reason.of(e);
      LOG.warn(why);
      plugin.get().plugin().disconnect(why);
      return Optional.empty();
    }
  }

  private static List<InetSocketAddress> configured(List<String> nameservers) {
    return nameservers.stream()
        .map(server -> new InetSocketAddress(InetAddress.ofLiteral(server), DNS_PORT))
        .toList();
  }

  private static ThreadEventLoop loop(String name) {
    return new ThreadEventLoop(
        name,
        fault ->
            LOG.error(
                "internal error in thread {}; the thread keeps running; please report this bug",
                name,
                fault));
  }

  @Override
  public NetworkPlugin plugin() {
    return plugin;
  }

  @Override
  public void removeNamespaces(NodeId node) throws KernelException {
    namespaces.remove(node);
  }

  Latecomers latecomers() {
    return latecomers;
  }

  SystemDataPlane plane() {
    return plane;
  }

  /** How to find out who is where if no manager says it. */
  Hearsay hearsay() {
    return gossips ? gossip : new Deaf();
  }

  /** For a node whose user wants nothing of it. */
  private final class Deaf implements Hearsay {
    @Override
    public boolean listen(
        Collection<String> hosts, Consumer<SortedMap<String, List<TableRow>>> heard) {
      if (!missesGossip) {
        LOG.warn(MISSES_GOSSIP);
      }
      missesGossip = true;
      return false;
    }

    @Override
    public void overhear(Set<Ipv4> stock, Consumer<SortedMap<String, List<TableRow>>> heard) {}

    @Override
    public void ignore() {
      missesGossip = false;
    }
  }

  /** What keeps containers of this node from others, each in a sentence. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (!plane.problem().isEmpty()) {
      warnings.add("swarm networks are not fully configured on this node: " + plane.problem());
    }
    if (!gossip.problem().isEmpty()) {
      warnings.add(gossip.problem());
    }
    if (missesGossip) {
      warnings.add(MISSES_GOSSIP);
    }
    warnings.addAll(resolver.blocked());
    return warnings;
  }

  /**
   * This node is a member under {@code node}; networks of another membership are forgotten.
   *
   * @param address where the others reach it
   */
  void join(NodeId node, String address) {
    plane.join(node);
    gossip.at(address);
  }

  /** What stock engines encrypt with what they tell one another. */
  void keys(List<EncryptionKey> keys) {
    gossip.keys(keys);
  }

  /** The node has left its cluster: nothing of its networks stays in the kernel. */
  void leave() {
    hearsay().ignore();
    try {
      plane.leave().toCompletableFuture().get(LEFT_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "cleanup of the swarm's networks is incomplete and will continue later{}",
          plane.problem().isEmpty() ? "" : ": " + plane.problem());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Containers keep their networks; only changes and answers to names wait for the next daemon. */
  @Override
  public void close() {
    plane.close();
    resolver.close();
    gossip.close();
    kernelLoop.close();
    namesLoop.close();
    gossipLoop.close();
    gossipReader.close();
    workers.shutdownNow();
  }
}
