package dev.swarm.worker.runtime.host;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.gossip.TableRow;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.v1.PathReport;
import dev.swarm.worker.network.Hearsay;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.KernelPrograms;
import dev.swarm.worker.network.Latecomers;
import dev.swarm.worker.network.NodeNamespaces;
import dev.swarm.worker.network.SystemDataPlane;
import dev.swarm.worker.network.SystemKernel;
import dev.swarm.worker.network.dns.ConfiguredServers;
import dev.swarm.worker.network.dns.NodeDns;
import dev.swarm.worker.network.gossip.Gossip;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import docker.swarmkit.v1.EncryptionKey;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles a host's overlay networking: the kernel data plane, the engine's network driver, DNS
 * and gossip. Runs even outside a swarm, because the engine may call the driver at any time.
 */
public final class OverlayNetworking implements FormerIdentities.Overlays, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OverlayNetworking.class);
  private static final int LEFT_SECONDS_MAX = 10;

  private static final String MISSES_GOSSIP =
      "this node cannot run tasks on overlay networks: the swarm's managers run Docker Engine,"
          + " whose overlay networks require gossip (port 7946), but this daemon was started with"
          + " --no-gossip";

  private final ThreadEventLoop kernelLoop = loop("swarm-networks");
  private final ThreadEventLoop namesLoop = loop("swarm-names");
  private final ThreadEventLoop gossipLoop = loop("swarm-gossip");
  private final ThreadEventLoop gossipReader = loop("swarm-gossip-port");
  private final ExecutorService workers = NodeThreads.executor("swarm-network");
  private final NetworkPlugin plugin;
  private final NodeNamespaces namespaces;
  private final NodeDns dns;
  private final Optional<List<String>> dnsStandIn;
  private final SystemDataPlane plane;
  private final Gossip gossip;
  private final boolean gossips;
  private volatile boolean missesGossip;

  private OverlayNetworking(Path dataDir, DockerOptions options, NetworkPlugin plugin) {
    KernelPrograms programs = new KernelPrograms(List.of(), workers);
    dns =
        new NodeDns(
            dataDir.resolve("dns-handover"),
            namesLoop,
            workers,
            programs,
            ConfiguredServers.from(plugin::nameservers, plugin::namespace));
    dns.resolver().reportProxyRequestsTo(options.proxyRequests());
    dnsStandIn = options.dnsStandIn();
    this.plugin = plugin;
    namespaces = new NodeNamespaces(programs);
    gossips = options.gossip();
    gossip =
        new Gossip(
            gossipLoop, gossipReader::execute, workers, new SystemClock(), new SecureRandom());
    plane =
        new SystemDataPlane(
            kernelLoop,
            new SystemKernel(programs),
            dataDir.resolve("networks"),
            new SystemDataPlane.Watcher() {
              @Override
              public void coming(NetworkView view) {
                dns.resolver().expect(view);
              }

              @Override
              public void inPlace(NetworkView view) {
                NodeFacts facts = plane.facts();
                dns.resolver().update(view, facts);
                if (gossips) {
                  gossip.networks(view, facts.node());
                }
              }

              @Override
              public boolean tellsStock() {
                return gossips && gossip.problem().isEmpty();
              }
            });
    dns.resume(plane.wanted(), plane.node());
    if (options.publishIpv6()) {
      plane.acceptIpv6Clients(programs);
    }
  }

  /** Starts overlay networking, which waits for any tool that the host lacks. */
  static OverlayNetworking open(Path dataDir, DockerOptions options, EnginePlugin plugin) {
    NetworkPlugin driver = plugin.plugin();
    OverlayNetworking networks = new OverlayNetworking(dataDir, options, driver);
    networks.plane.serve(() -> {
      driver.connect(networks.plane, networks.plane);
      return driver.outlets();
    });
    return networks;
  }

  private static ThreadEventLoop loop(String name) {
    return new ThreadEventLoop(
        name,
        failure ->
            LOG.error(
                "internal error in thread {}; the thread keeps running; please report this bug",
                name,
                failure));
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
    return dns.latecomers();
  }

  public SystemDataPlane plane() {
    return plane;
  }

  /** Returns the gossip subscription to other nodes' endpoints; a stub with {@code --no-gossip}. */
  public Hearsay hearsay() {
    return gossips ? gossip : new GossipDisabled();
  }

  /** Replaces gossip under {@code --no-gossip}, and warns if Docker Engine managers require it. */
  private final class GossipDisabled implements Hearsay {
    @Override
    public boolean listen(
        Collection<String> hosts, Consumer<SortedMap<String, List<TableRow>>> listener) {
      if (!missesGossip) {
        LOG.warn(MISSES_GOSSIP);
      }
      missesGossip = true;
      return false;
    }

    @Override
    public void overhear(
        Set<Ipv4> dockerEngineNodes, Consumer<SortedMap<String, List<TableRow>>> listener) {}

    @Override
    public void ignore() {
      missesGossip = false;
    }
  }

  public List<String> warnings() {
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
    warnings.addAll(dns.resolver().blocked());
    return warnings;
  }

  /** Returns the latest results of the probes to other nodes. */
  public PathReport paths() {
    return dns.resolver().paths();
  }

  /** Sets this node's ID and advertised host, and discards the networks of any earlier ID. */
  public void join(NodeId node, String address) {
    plane.join(node);
    gossip.at(address);
  }

  public void keys(List<EncryptionKey> keys) {
    gossip.keys(keys);
    plane.keys(keys);
  }

  public void leave() {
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

  /** Stops DNS, gossip and network changes. Containers stay connected. */
  @Override
  public void close() {
    plane.close();
    dnsStandIn.ifPresent(command -> dns.handOver(command, plane.wanted(), plane.node()));
    dns.resolver().close();
    gossip.close();
    kernelLoop.close();
    namesLoop.close();
    gossipLoop.close();
    gossipReader.close();
    workers.shutdownNow();
  }
}
