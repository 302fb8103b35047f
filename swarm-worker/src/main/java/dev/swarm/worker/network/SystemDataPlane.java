package dev.swarm.worker.network;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.kernel.LocalPort;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.host.net.HostNetworks;
import docker.swarmkit.v1.EncryptionKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements a node's overlay networks in the host's Linux kernel. The kernel state outlives this
 * process, and the next daemon takes it over. Thread-safe.
 */
public final class SystemDataPlane implements DataPlane, Cables, HostPorts, AutoCloseable {
  public static final int VXLAN_PORT = 4789;

  /**
   * How long a plugin call waits for a kernel change. Allows for forty containers starting
   * concurrently.
   */
  private static final int IN_PLACE_SECONDS_MAX = 30;

  private static final Duration PORT_CHECK_INTERVAL = Duration.ofSeconds(2);
  private static final Duration WRITTEN_WITHIN = Duration.ofSeconds(1);

  private final SystemKernel kernel;
  private final NetworkKeeper keeper;
  private final OverlayEncryption encryption;
  private final OutboundFirewall outbound;
  private final BridgeFirewall bridges;
  private final NetworkStateFile file;
  private final KernelFeatures features;
  private final AttachedContainers attachedContainers = new AttachedContainers();
  private final Watcher watcher;
  private final PortReserver holder = new PortReserver();
  private final SortedMap<Ipv4, List<PublishedPort>> locals = new TreeMap<>();
  private final EventLoop loop;

  private Set<PublishedPort> taken = Set.of();
  private Set<String> settings;
  private boolean wasGossiping;

  /**
   * By own and peer address. A lookup lists all interfaces, so it lasts until the next host check
   * or container.
   */
  private final Map<List<IpAddress>, Underlay> underlays = new HashMap<>();

  private Optional<Underlay> appliedUnderlay = Optional.empty();
  private volatile NetworkStateFile.SavedState now;
  private boolean writing;
  private @Nullable NetworkView reportedView;
  private volatile EngineSwarmMode engineMode = EngineSwarmMode.INACTIVE;

  /**
   * Notifies DNS and gossip before and after overlay networks change. Its methods must return
   * quickly.
   */
  public interface Watcher {
    /** Called before this network state, or a later one, is applied to the kernel. */
    void coming(NetworkView view);

    /** Called on the event loop after this network state has been applied. */
    void inPlace(NetworkView view);

    /** Whether this node can gossip with Docker Engine nodes. */
    boolean tellsStock();
  }

  /**
   * Creates the data plane.
   *
   * @param loop a dedicated loop, which blocks while commands run
   * @param file the file in which the network state is saved
   */
  public SystemDataPlane(EventLoop loop, SystemKernel kernel, Path file, Watcher watcher) {
    this.file = new NetworkStateFile(file);
    this.watcher = watcher;
    this.loop = loop;
    this.kernel = kernel;
    features = kernel.features();
    settings = features.sysctls();
    encryption = kernel.encryption();
    outbound = kernel.newOutboundFirewall();
    bridges = kernel.newBridgeFirewall();
    // Probes the kernel now, so that the node's registration does not wait for the result.
    loop.execute(() -> encryption.checkSupport(features));
    keeper = new NetworkKeeper(loop, kernel);
    keeper.availability().probeUntilAvailable();
    now = this.file.latest();
  }

  /**
   * Records the network attachments of existing containers, and only then starts configuring the
   * kernel.
   *
   * @param connect connects the network plugin and returns its existing attachments
   */
  public synchronized void serve(Supplier<List<Outlet>> connect) {
    int mtu = findUnderlay(dataPath()).mtu();
    // Concurrent plugin calls wait for this method's lock.
    for (Outlet outlet : connect.get()) {
      var _ = attachedContainers.add(outlet, mtu);
      if (!outlet.ports().isEmpty()) {
        locals.put(outlet.address(), outlet.ports());
      }
    }
    if (!now.view().networks().isEmpty()) {
      var _ = follow();
    }
    loop.execute(this::checkPorts);
    loop.schedule(NetworkKeeper.AUDIT_EVERY, this::checkHost);
  }

  private void checkHost() {
    loop.schedule(NetworkKeeper.AUDIT_EVERY, this::checkHost);
    encryption.checkSupport(features);
    outbound.audit();
    bridges.audit();
    followHost();
  }

  /** Reconfigures the kernel if its sysctls, or the host interface's address or MTU, changed. */
  private synchronized void followHost() {
    underlays.clear();
    Set<String> before = settings;
    settings = features.sysctls();
    boolean changed =
        appliedUnderlay
            .filter(
                applied -> !settings.equals(before) || !applied.equals(findUnderlay(dataPath())))
            .isPresent();
    if (changed && !now.view().networks().isEmpty()) {
      var _ = follow();
    }
  }

  /**
   * Reconfigures the kernel if another process has released a published port, or gossip's
   * availability changed.
   */
  private void checkPorts() {
    synchronized (this) {
      boolean gossipChanged =
          !now.view().networks().isEmpty() && wasGossiping != watcher.tellsStock();
      if (gossipChanged || (!taken.isEmpty() && !taken.equals(hold()))) {
        var _ = follow();
      }
    }
    loop.schedule(PORT_CHECK_INTERVAL, this::checkPorts);
  }

  private Set<PublishedPort> hold() {
    List<PublishedPort> wanted =
        new ArrayList<>(locals.values().stream().flatMap(List::stream).toList());
    now.view().networks().values().stream()
        .filter(state -> state.shape().ingress())
        .flatMap(state -> state.services().values().stream())
        .forEach(service -> wanted.addAll(service.ports()));
    return holder.hold(wanted);
  }

  /** Opens published ports to IPv6 clients too. Call before {@link #serve}. */
  public synchronized void acceptIpv6Clients(KernelPrograms programs) {
    holder.acceptIpv6Clients(programs, this::openFilteredPorts);
  }

  private synchronized void openFilteredPorts() {
    if (!taken.equals(hold())) {
      var _ = follow();
    }
  }

  /** Sets this node's ID, and discards the network state of any previous ID. */
  public synchronized void join(NodeId node) {
    if (!now.node().equals(node)) {
      now = new NetworkStateFile.SavedState(node, VXLAN_PORT, NetworkView.EMPTY);
    }
  }

  public NodeId node() {
    return now.node();
  }

  public synchronized void vxlanPort(int port) {
    if (now.vxlanPort() != port) {
      now = new NetworkStateFile.SavedState(now.node(), port, now.view());
      var _ = follow();
    }
  }

  /** Sets the keys from the managers, from which encrypted networks derive their IPsec keys. */
  public synchronized void keys(List<EncryptionKey> keys) {
    encryption.keys(keys);
    if (now.view().networks().values().stream().anyMatch(state -> state.shape().encrypted())) {
      var _ = follow();
    }
  }

  @Override
  public CompletionStage<Void> blockOutbound() {
    return outbound.block();
  }

  @Override
  public void allowOutbound() {
    var _ = outbound.allow();
  }

  public BridgeFirewall bridgeFirewall() {
    return bridges;
  }

  @Override
  public String encryptionUnsupported() {
    return encryption.unsupported();
  }

  /**
   * Removes all networks after the node has left the cluster. The stage completes once they are
   * deleted.
   */
  public synchronized CompletionStage<Void> leave() {
    now = new NetworkStateFile.SavedState(now.node(), now.vxlanPort(), NetworkView.EMPTY);
    attachedContainers.clear();
    locals.clear();
    encryption.keys(List.of());
    engineMode = EngineSwarmMode.INACTIVE;
    return follow()
        .thenCompose(_ -> outbound.allow())
        .thenRun(() -> bridges.protect(Set.of()))
        .thenRun(file::delete);
  }

  @Override
  public synchronized NetworkView wanted() {
    return now.view();
  }

  @Override
  public synchronized CompletionStage<Void> want(NetworkView view) {
    now = new NetworkStateFile.SavedState(now.node(), now.vxlanPort(), view);
    return follow();
  }

  @Override
  public boolean tellsStock() {
    return watcher.tellsStock();
  }

  @Override
  public String problem() {
    String unavailable = unavailable();
    String problem = unavailable.isEmpty() ? keeper.problem() : unavailable;
    return problem.isEmpty() ? encryption.problem() : problem;
  }

  @Override
  public List<String> hostNetworks() {
    return HostNetworks.current();
  }

  @Override
  public Optional<PathProbe> probe() {
    return Optional.of(
        new TcpPathProbe(loop, network -> Path.of("/run/netns", facts().namespaceOf(network))));
  }

  @Override
  public String unavailable() {
    NetworkStateFile.SavedState state = now;
    return engineMode.overlayProblem(
        state.node().value(), state.vxlanPort(), keeper.availability().reason());
  }

  /** Records the engine's own swarm mode. A conflict with it stops new overlay tasks. */
  public void engineSwarmMode(EngineSwarmMode mode) {
    engineMode = mode;
  }

  @Override
  public void whenAvailabilityChanges(Runnable changed) {
    keeper.availability().onChange(changed);
  }

  private CompletionStage<Void> follow() {
    NetworkStateFile.SavedState wanted = now;
    taken = hold();
    wasGossiping = watcher.tellsStock();
    watcher.coming(wanted.view());
    NodeFacts facts = facts();
    appliedUnderlay = Optional.of(new Underlay(facts.localAddress(), facts.mtu()));
    return keeper
        .want(wanted.view(), facts)
        .thenAccept(view ->
            followed(new NetworkStateFile.SavedState(wanted.node(), wanted.vxlanPort(), view)));
  }

  private void followed(NetworkStateFile.SavedState present) {
    if (present.view() != reportedView) {
      reportedView = present.view();
      watcher.inPlace(reportedView);
    }
    if (file.remember(present) && !writing) {
      writing = true;
      loop.schedule(WRITTEN_WITHIN, this::write);
    }
  }

  private void write() {
    writing = false;
    file.write();
  }

  public synchronized NodeFacts facts() {
    IpAddress dataPath = dataPath();
    Underlay underlay = findUnderlay(dataPath);
    Set<LocalPort> local = new HashSet<>();
    locals.forEach(
        (address, published) -> published.forEach(port -> local.add(new LocalPort(port, address))));
    return new NodeFacts(
        now.node(),
        dataPath,
        underlay.localAddress(),
        now.vxlanPort(),
        underlay.mtu(),
        settings,
        attachedContainers.ports(),
        local,
        taken,
        wasGossiping,
        attachedContainers.mtusBelow(underlay.mtu()),
        attachedContainers.localSubnets(),
        attachedContainers.peerNamespaces());
  }

  private Underlay findUnderlay(IpAddress dataPath) {
    IpAddress peer =
        now.view().networks().values().stream()
            .flatMap(state -> state.nodes().stream())
            .map(NetworkNode::tunnelEndpoint)
            .filter(
                other -> other.isHost() && other.sameFamily(dataPath) && !other.equals(dataPath))
            .findFirst()
            .orElse(dataPath);
    return underlays.computeIfAbsent(List.of(dataPath, peer), key -> Underlay.find(dataPath, peer));
  }

  private IpAddress dataPath() {
    return now.view().networks().values().stream()
        .flatMap(state -> state.nodes().find(now.node()).stream())
        .map(NetworkNode::tunnelEndpoint)
        .findFirst()
        .orElse(new Ipv4(0));
  }

  /** Returns this node's address on a network, at which it serves DNS. */
  public synchronized Optional<Ipv4> ownAddress(String network) {
    return Optional.ofNullable(now.view().networks().get(network))
        .flatMap(state -> state.nodes().find(now.node()))
        .flatMap(NetworkNode::address);
  }

  @Override
  public int plug(Outlet outlet) throws KernelException {
    int mtu;
    CompletableFuture<Void> ready;
    synchronized (this) {
      underlays.clear(); // the container keeps its MTU
      mtu =
          attachedContainers.add(
              outlet, NodeFacts.underlayMtu(networkOf(outlet), findUnderlay(dataPath()).mtu()));
      ready = follow().toCompletableFuture();
    }
    String suffix = outlet.suffix();
    try {
      await(
          ready,
          "the veth interface " + KernelNames.PEER_PREFIX + suffix + " was not created in time");
    } catch (KernelException e) {
      unplug(outlet.network(), outlet.address(), suffix);
      throw e;
    }
    return mtu;
  }

  private NetworkState networkOf(Outlet outlet) throws KernelException {
    NetworkState state = now.view().networks().get(outlet.network());
    if (state == null) {
      throw new KernelException(
          "this node is not attached to network "
              + outlet.network()
              + ", according to the managers");
    }
    return state;
  }

  @Override
  public List<Outlet> plugInto(Path container, List<Outlet> outlets) throws KernelException {
    List<Outlet> plugged = new ArrayList<>();
    Map<String, Ipv4Prefix> addresses = new TreeMap<>();
    CompletableFuture<Void> ready;
    synchronized (this) {
      underlays.clear();
      int hostMtu = findUnderlay(dataPath()).mtu();
      for (Outlet outlet : outlets) {
        NetworkState state = networkOf(outlet);
        plugged.add(outlet.withUnderlayMtu(NodeFacts.underlayMtu(state, hostMtu)));
        addresses.put(
            KernelNames.PEER_PREFIX + outlet.suffix(), state.shape().withLength(outlet.address()));
      }
      plugged.forEach(outlet -> attachedContainers.add(outlet, hostMtu));
      attachedContainers.beginPlugging(outlets, container);
      ready = follow().toCompletableFuture();
    }
    try {
      await(ready, "the container's veth interfaces were not created in time");
      ContainerInterfaces.configure(container, addresses);
      return plugged;
    } catch (KernelException e) {
      unplugFrom(Optional.of(container), outlets);
      throw e;
    } finally {
      endPlugging(outlets);
    }
  }

  private synchronized void endPlugging(List<Outlet> outlets) {
    attachedContainers.endPlugging(outlets);
    var _ = follow();
  }

  @Override
  public void unplugFrom(Optional<Path> container, List<Outlet> outlets) {
    synchronized (this) {
      outlets.forEach(one -> attachedContainers.remove(one.network(), one.address(), one.suffix()));
      var _ = follow();
    }
    // Only now, because an audit would restore a pair that is still wanted.
    container.ifPresent(ContainerInterfaces::deleteConfigured);
  }

  private void await(CompletableFuture<Void> ready, String failureMessage) throws KernelException {
    try {
      ready.get(IN_PLACE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new KernelException(failureMessage + (problem().isEmpty() ? "" : ": " + problem()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KernelException("interrupted while waiting for a network change to be applied");
    }
  }

  @Override
  public synchronized void unplug(String network, Ipv4 address, String suffix) {
    if (attachedContainers.remove(network, address, suffix)) {
      var _ = follow();
    }
  }

  @Override
  public void publish(String network, Ipv4 address, List<PublishedPort> ports)
      throws KernelException {
    CompletableFuture<Void> ready;
    synchronized (this) {
      locals.put(address, List.copyOf(ports));
      ready = follow().toCompletableFuture();
      Optional<String> refusal =
          ports.stream().flatMap(port -> holder.refusal(port).stream()).findFirst();
      if (refusal.isPresent()) {
        revoke(network, address);
        throw new KernelException(refusal.get());
      }
    }
    await(
        ready,
        "the ports of the container with address " + address + " were not published in time");
  }

  @Override
  public synchronized void revoke(String network, Ipv4 address) {
    if (locals.remove(address) != null) {
      var _ = follow();
    }
  }

  /** Stops updating the kernel and unbinds the published ports. The networks keep working. */
  @Override
  public void close() {
    keeper.close();
    kernel.close();
    synchronized (this) {
      holder.close();
    }
    file.write();
  }
}
