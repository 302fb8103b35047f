package dev.swarm.cli.node.daemon;

import com.google.protobuf.ByteString;
import dev.swarm.cli.node.engineapi.routes.LocalMembership;
import dev.swarm.cli.node.engineapi.routes.LocalNode;
import dev.swarm.cli.node.engineapi.routes.LocalPlace;
import dev.swarm.cli.node.engineapi.routes.PlaceRequest;
import dev.swarm.cli.node.identity.DispatcherChannels;
import dev.swarm.cli.node.identity.JoinException;
import dev.swarm.cli.node.identity.Renewal;
import dev.swarm.cli.node.identity.RenewalSchedule;
import dev.swarm.cli.node.identity.UnlockKeyClient;
import dev.swarm.cli.node.metrics.NodeMetrics;
import dev.swarm.core.control.cluster.UnlockKeys;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.port.AgentLink;
import dev.swarm.core.port.Reason;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.SystemClock;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.manager.Manager;
import dev.swarm.manager.ManagerOptions;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.manager.raft.storage.UnlockKey;
import dev.swarm.worker.Worker;
import dev.swarm.worker.disk.FileDisk;
import dev.swarm.worker.session.AgentListener;
import dev.swarm.worker.session.GrpcAgentLink;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.EncryptionKey;
import docker.swarmkit.v1.JoinTokens;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeTLSInfo;
import docker.swarmkit.v1.WeightedPeer;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node while it is in a swarm: its agent, and its manager if it is one. */
final class Membership implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
  private static final Duration MANAGER_READY_WITHIN = Duration.ofSeconds(30);
  private static final Duration OTHERS_AWAITED = Duration.ofSeconds(3);
  private static final Duration STOPPED_WITHIN = Duration.ofSeconds(60);
  private static final Duration BREAK_TAKEN_WITHIN = Duration.ofSeconds(3);
  private static final Duration UP_TO_DATE_WITHIN = Duration.ofSeconds(15);
  private static final Duration LOOP_ENDED_WITHIN = Duration.ofSeconds(10);
  private static final Duration HEALTH_WITHIN = Duration.ofSeconds(15);

  private final NodeDirectory directory;
  private final MembershipFiles files;
  private final IdentityHolder identity;
  private final SystemClock clock = new SystemClock();
  private final SecureRandom random = new SecureRandom();
  private final ThreadEventLoop loop;
  private final ExecutorService blocking = Executors.newVirtualThreadPerTaskExecutor();
  private final DispatcherChannels channels;
  private final Optional<OwnNetworks> networks;
  private final NodeEngines engines;
  private final Optional<FormerIdentities> former;
  private final Worker worker;
  private final RenewalSchedule renewal;
  private final OwnManager manager;
  private final CompletableFuture<Void> registered = new CompletableFuture<>();
  private final DemotionNotice demotion =
      new DemotionNotice(this::askForRole, () -> LocalNode.WORKER_SENTENCE);
  private final boolean joining;
  private volatile NodeDirectory.State state;
  private volatile String problem = "";
  private volatile ByteString issuer;

  private Membership(
      DaemonOptions options,
      NodeDirectory directory,
      NodeIdentity initial,
      NodeDirectory.State state,
      Optional<OwnNetworks> networks,
      Optional<UnlockKey> unlock,
      boolean joining)
      throws IOException {
    this.directory = directory;
    files = new MembershipFiles(directory, initial, unlock);
    this.state = state;
    this.joining = joining;
    this.networks = networks;
    networks.ifPresent(
        own -> own.join(new NodeId(initial.nodeId()), HostPort.manager(state.advertise()).host()));
    identity = new IdentityHolder(initial, clock);
    issuer = ByteString.copyFrom(initial.issuerPublicKey());
    loop =
        new ThreadEventLoop(
            "swarm-agent",
            fault ->
                LOG.error(
                    "internal error in this node's swarm agent; the agent keeps running; please"
                        + " report this bug",
                    fault));
    channels = new DispatcherChannels(blocking, clock);
    engines = NodeEngines.open(options, directory, initial.nodeId(), networks, clock);
    former =
        FormerIdentities.of(
            initial.nodeId(),
            options,
            networks,
            random,
            Thread.ofVirtual().name("swarm-cleanup").factory());
    manager =
        new OwnManager(
            directory,
            identity,
            () -> this.state,
            files,
            options.metrics().map(one -> one.figures().manager()).orElse(Measures.NONE),
            loop,
            blocking,
            new AroundManager());
    Worker.Builder agent =
        Worker.builder()
            .nodeId(initial::nodeId)
            .hostname(options.hostname())
            .engine(engines.all())
            .disk(new FileDisk(directory.worker()))
            .eventLoop(loop)
            .clock(clock)
            .random(random)
            .links(this::connect)
            .managers(state.managers().stream().map(LocalNode.Peer::addr).toList())
            .tlsInfo(this::tlsInfo)
            .listener(new Listener())
            .dataPathAddr(() -> this.state.dataPath())
            .program(Version.PROGRAM);
    networks.ifPresent(own -> agent.dataPlane(own.plane()).hearsay(own.hearsay(), this::reachedAt));
    worker = agent.build();
    renewal =
        new RenewalSchedule(
            identity,
            this::renew,
            next -> files.storeRenewed(next, this::fetchUnlockKey),
            this::renewed,
            loop,
            blocking,
            clock,
            random::nextDouble);
  }

  private String reachedAt() {
    return state.dataPath().isEmpty()
        ? HostPort.manager(state.advertise()).host()
        : state.dataPath();
  }

  /** How a membership begins. */
  sealed interface Beginning {
    /** The key that encrypts a manager's keys on disk; empty if autolock is off. */
    Optional<UnlockKey> unlock();

    private static Optional<UnlockKey> unlockKeyOf(Cluster cluster) {
      return UnlockKeys.of(cluster.object()).map(key -> new UnlockKey(key.toByteArray()));
    }

    record Found(ClusterBootstrap founding) implements Beginning {
      @Override
      public Optional<UnlockKey> unlock() {
        return unlockKeyOf(founding.cluster());
      }
    }

    /** As the only manager of a cluster that goes on from what was kept of it. */
    record Restore(Snapshot state) implements Beginning {
      @Override
      public Optional<UnlockKey> unlock() {
        return state.cluster().flatMap(Beginning::unlockKeyOf);
      }
    }

    /** With a certificate that a manager has just given. */
    record Join(Optional<UnlockKey> unlock) implements Beginning {}

    /** Where this node's program stopped. */
    record Resume(Optional<UnlockKey> unlock) implements Beginning {}

    record ForceNewCluster(Optional<UnlockKey> unlock) implements Beginning {}
  }

  /** Takes up a membership and returns once it works as far as this node alone decides. */
  static Membership start(
      DaemonOptions options,
      NodeDirectory directory,
      NodeIdentity identity,
      NodeDirectory.State state,
      Optional<OwnNetworks> networks,
      Beginning beginning)
      throws IOException {
    Membership membership =
        new Membership(
            options,
            directory,
            identity,
            state,
            networks,
            beginning.unlock(),
            beginning instanceof Beginning.Join);
    try {
      membership.startManager(beginning);
      membership.removeFormerIdentities(beginning);
      await(
          membership.worker.start(), MANAGER_READY_WITHIN, "this node's swarm agent did not start");
      membership.renewal.start();
      return membership;
    } catch (IOException | RuntimeException e) {
      membership.close();
      throw e;
    }
  }

  /** A restart does not wait: the engine may be waiting for this daemon. */
  private void removeFormerIdentities(Beginning beginning) throws IOException {
    if (former.isPresent()) {
      former.get().start();
      if (!(beginning instanceof Beginning.Resume)) {
        former.get().awaitFirstAttempt();
      }
    }
  }

  private void startManager(Beginning beginning) throws IOException {
    if (!manager.isWanted()) {
      // The program may have stopped between a demotion and what follows from it.
      directory.deleteManager();
      return;
    }
    if (beginning instanceof Beginning.Resume) {
      resumeManager();
      return;
    }
    Manager started = manager.start(options -> toBegin(options, beginning));
    await(started.ready(), MANAGER_READY_WITHIN, "this node's swarm manager did not start");
  }

  private static ManagerOptions toBegin(ManagerOptions options, Beginning beginning) {
    return switch (beginning) {
      case Beginning.Found(ClusterBootstrap founding) -> options.withFounding(founding);
      case Beginning.Restore(Snapshot state) -> options.withRestored(state);
      case Beginning.ForceNewCluster _ -> options.withForceNewCluster();
      case Beginning.Join _, Beginning.Resume _ -> options;
    };
  }

  /**
   * What does not work at once may work later, and the agent need not wait for it. Nor need anybody
   * for the other managers: they may start later, or have made this one a worker in the meantime.
   */
  private void resumeManager() {
    try {
      Manager started = manager.start(UnaryOperator.identity());
      if (state.managers().size() <= 1) {
        await(started.ready(), MANAGER_READY_WITHIN, "no leader was elected");
      }
    } catch (IOException e) {
      LOG.warn(
          "the swarm manager on this node is not ready; the daemon continues to start without"
              + " waiting for the manager: {}",
          e.getMessage());
      manager.follow();
    }
  }

  /**
   * Waits a little for a manager that was just started: the others are about to tell it who leads.
   */
  void awaitStarting() {
    Optional<Manager> own = manager.get();
    if (own.isPresent() && !own.get().isReady()) {
      try {
        await(own.get().ready(), OTHERS_AWAITED, "no leader was elected");
      } catch (IOException e) {
        LOG.debug(
            "the swarm manager on this node is not ready for API requests yet: {}", e.getMessage());
      }
    }
  }

  private void renewed(NodeIdentity next) {
    manager.follow();
    ByteString now = ByteString.copyFrom(next.issuerPublicKey());
    if (!now.equals(issuer)) {
      issuer = now;
      // A rotation of the root waits until every node has said so.
      worker.reconnect(
          "this node's renewed certificate was issued by a different root CA than the previous"
              + " certificate");
    }
  }

  private void askForRole() {
    renewal.renewNow();
  }

  private final class AroundManager implements OwnManager.Surroundings {
    @Override
    public void changed() {
      worker.reconnect("the swarm manager on this node started or stopped");
    }

    @Override
    public void askForRole() {
      Membership.this.askForRole();
    }
  }

  private AgentLink connect(String address) {
    Optional<Manager> own = manager.get();
    if (own.isPresent() && own.get().leads()) {
      return own.get().link(new NodeId(nodeId()));
    }
    // A manager hears first when another leads, and then ends what it passes on.
    String best = own.filter(this::passesOn).isPresent() ? state.advertise() : othersThan(address);
    HostPort to = HostPort.manager(best);
    return new GrpcAgentLink(() -> channels.open(to, identity), () -> channels.open(to, identity));
  }

  /** One that is to be a worker is soon believed by no leader. */
  private boolean passesOn(Manager own) {
    dev.swarm.core.model.Node self = own.requests().snapshot().nodes().get(new NodeId(nodeId()));
    return own.otherLeader().isPresent()
        && (self == null || self.spec().getDesiredRole() == NodeRole.MANAGER);
  }

  /** Whoever this node's own manager could only send it to, where it would be asked itself. */
  private String othersThan(String address) {
    return address.equals(state.advertise())
        ? state.managers().stream()
            .map(LocalNode.Peer::addr)
            .filter(other -> !other.equals(address))
            .findFirst()
            .orElse(address)
        : address;
  }

  private NodeIdentity renew() throws JoinException, InterruptedException {
    Renewal attempt = new Renewal(channels, clock, random, Membership::sleep);
    @Nullable JoinException last = null;
    for (LocalNode.Peer peer : state.managers()) {
      try {
        return attempt.renew(HostPort.manager(peer.addr()), identity);
      } catch (JoinException e) {
        last = e;
      }
    }
    throw last == null
        ? new JoinException(
            JoinException.Kind.UNREACHABLE, "this node has no known manager address")
        : last;
  }

  private Optional<UnlockKey> fetchUnlockKey(NodeIdentity renewed) throws IOException {
    List<HostPort> managers =
        state.managers().stream().map(peer -> HostPort.manager(peer.addr())).toList();
    return new UnlockKeyClient(channels, clock).fetch(managers, renewed);
  }

  static void sleep(Duration duration) throws InterruptedException {
    Thread.sleep(duration);
  }

  private NodeTLSInfo tlsInfo() {
    NodeIdentity now = identity.current();
    return NodeTLSInfo.newBuilder()
        .setTrustRoot(ByteString.copyFrom(now.root().pem()))
        .setCertIssuerSubject(ByteString.copyFrom(now.issuerSubject()))
        .setCertIssuerPublicKey(ByteString.copyFrom(now.issuerPublicKey()))
        .build();
  }

  /** What the node's session tells; comes on the agent's event loop. */
  private final class Listener implements AgentListener {
    private Optional<NodeRole> told = Optional.empty();

    @Override
    public void registered(String sessionId) {
      registered.complete(null);
      if (manager.awaitsRole()) {
        renewal.renewNow();
      }
    }

    @Override
    public void managers(List<WeightedPeer> peers) {
      List<LocalNode.Peer> known =
          peers.stream()
              .map(p -> new LocalNode.Peer(p.getPeer().getNodeId(), p.getPeer().getAddr()))
              .toList();
      if (!known.equals(state.managers())) {
        state = state.withManagers(known);
        blocking.execute(() -> keep(state));
      }
    }

    @Override
    public void rootCertificates(ByteString pem) {
      byte[] bytes = pem.toByteArray();
      if (bytes.length == 0 || java.util.Arrays.equals(bytes, identity.current().root().pem())) {
        return;
      }
      try {
        NodeIdentity next = identity.current().withRoot(RootCertificate.parse(bytes));
        files.store(next);
        identity.replace(next);
        worker.reconnect("the cluster has a new root certificate");
      } catch (CredentialException | IOException e) {
        LOG.error("cannot install the cluster's new root certificate: {}", e.getMessage());
      }
    }

    @Override
    public void networkKeys(List<EncryptionKey> keys) {
      networks.ifPresent(own -> own.keys(keys));
    }

    @Override
    public void node(Node node) {
      if (node.getVXLANUDPPort() != 0) {
        networks.ifPresent(own -> own.plane().vxlanPort(node.getVXLANUDPPort()));
      }
      NodeRole role = node.getRole();
      if (role != identity.current().role() && !told.equals(Optional.of(role))) {
        LOG.info(
            "this node's role changed to {}; renewing its certificate",
            role.name().toLowerCase(Locale.ROOT));
      }
      told = Optional.of(role);
      renewal.renewFor(role);
    }

    @Override
    public void renewCertificate() {
      renewal.renewNow();
    }
  }

  private synchronized void keep(NodeDirectory.State current) {
    try {
      files.store(current);
    } catch (IOException e) {
      problem =
          "cannot save the list of manager addresses to the data directory: " + e.getMessage();
      LOG.error(problem);
    }
  }

  /**
   * Waits until this node can be seen to be what it has become, through its own socket: a manager
   * has taken its agent in, and where it is a manager itself it serves, and lists itself as ready.
   *
   * @return whether that happened in time; it goes on trying either way
   */
  boolean awaitSeen(Duration within) {
    CompletionStage<?> seen = registered;
    Optional<Manager> own = manager.get();
    if (own.isPresent()) {
      NodeId self = new NodeId(nodeId());
      seen =
          own.get()
              .ready()
              .thenCombine(own.get().when(now -> isSettled(now, self)), (ready, now) -> now)
              .thenCombine(registered, (now, done) -> now);
    }
    try {
      await(
          seen,
          within,
          "registration continues in the background (see 'swarm info'): this node did not register"
              + " with the managers");
      return true;
    } catch (IOException e) {
      LOG.warn(e.getMessage());
      return false;
    }
  }

  /**
   * Waits until the managers count this one at its address.
   *
   * @throws IOException if they have not in time; it goes on trying
   */
  void awaitEntered(Duration within) throws IOException {
    Optional<Manager> own = manager.get();
    if (own.isPresent()) {
      await(
          own.get().entered(),
          within,
          "the managers did not record this node's new advertise address");
    } else if (isManager()) {
      throw new IOException(manager.problem());
    }
  }

  private static boolean isSettled(Snapshot now, NodeId self) {
    dev.swarm.core.model.Node node = now.nodes().get(self);
    return node != null
        && node.status().state() == dev.swarm.core.model.Node.State.READY
        && node.description().hasPlatform();
  }

  /** Lays what was asked of a cluster over what it was before it was forced to go on alone. */
  void reform(NewCluster cluster) {
    manager.get().ifPresent(own -> Reform.of(own, cluster, nodeId()));
  }

  /** How the swarm is, as this node's manager finds it, if it runs. */
  Optional<HealthReport> health() throws IOException {
    Optional<Manager> own = manager.get();
    return own.isEmpty()
        ? Optional.empty()
        : Optional.of(
            await(
                own.get().health(),
                HEALTH_WITHIN,
                "the manager did not report the swarm's health"));
  }

  /**
   * Looks for this worker's own swarm at {@code addresses}.
   *
   * @throws IOException if no manager there has taken it in in time; it looks for those that it
   *     knew before then
   */
  void rejoin(List<String> addresses, Duration within) throws IOException {
    List<String> before = state.managers().stream().map(LocalNode.Peer::addr).toList();
    try {
      // Who takes it in tells of all managers, and that is kept.
      await(worker.seek(addresses), within, "no manager at the given address accepted this node");
    } catch (IOException e) {
      var _ = worker.seek(before);
      throw e;
    }
  }

  /** The cluster's state with all that anybody was told before this was asked. */
  Optional<Snapshot> upToDate() throws IOException {
    Optional<Manager> own = manager.get();
    return own.isEmpty()
        ? Optional.empty()
        : Optional.of(
            await(own.get().upToDate(), UP_TO_DATE_WITHIN, "cannot read the latest swarm state"));
  }

  /** Where this node stands, for who measures it. */
  NodeMetrics.Place place() {
    return new NodeMetrics.Place(identity.current().clusterId(), nodeId(), manager.get());
  }

  /** The manager's services as the leader offers them, if this node is a manager. */
  Optional<Channel> leader() {
    return manager.get().map(own -> ClientInterceptors.intercept(own.localChannel(), demotion));
  }

  /** A place for a container of this node, as {@link LocalMembership#takePlace} says. */
  Optional<LocalPlace> takePlace(PlaceRequest request) {
    return engines.attachments().isEmpty()
        ? Optional.empty()
        : atManager(manager -> new OwnPlaces(engines.attachments().get()).take(manager, request));
  }

  void returnPlace(LocalPlace place) {
    if (engines.attachments().isPresent() && !place.id().isEmpty()) {
      var _ =
          atManager(
              manager -> {
                new OwnPlaces(engines.attachments().get()).giveBack(manager, place);
                return Optional.empty();
              });
    }
  }

  private <T> Optional<T> atManager(Function<Channel, Optional<T>> call) {
    if (state.managers().isEmpty()) {
      return Optional.empty();
    }
    List<String> addresses =
        isManager()
            ? List.of(state.advertise())
            : state.managers().stream().map(known -> known.addr()).toList();
    return AnyManager.ask(
        addresses,
        address -> {
          ManagedChannel channel = channels.open(HostPort.manager(address), identity);
          try {
            return call.apply(channel);
          } finally {
            channel.shutdownNow();
          }
        });
  }

  /** What this manager's disk is sealed with now. */
  Optional<UnlockKey> sealedWith() {
    return files.unlockKey();
  }

  /** Waits until this manager's disk has the lock settings of that cluster version or later. */
  void awaitKeysStored(long clusterVersion) throws IOException {
    Optional<Manager> own = manager.get();
    if (own.isPresent()) {
      await(
          own.get().keysStored(clusterVersion),
          UP_TO_DATE_WITHIN,
          "this manager did not save its keys with the new autolock setting or unlock key");
    }
  }

  /** The cluster's settings as this node's manager knows them, if it runs. */
  Optional<ClusterSpec> clusterSpec() {
    return manager
        .get()
        .flatMap(own -> own.requests().snapshot().cluster())
        .map(cluster -> cluster.object().getSpec());
  }

  /** What others join with, as this node's manager knows it, if it serves. */
  Optional<JoinTokens> joinTokens() {
    return manager
        .get()
        .filter(Manager::isReady)
        .flatMap(own -> own.requests().snapshot().cluster())
        .map(cluster -> cluster.object().getRootCa().getJoinTokens());
  }

  NodeIdentity identity() {
    return identity.current();
  }

  NodeDirectory.State state() {
    return state;
  }

  /** Whether this node's certificate makes it a manager, in whatever state that may be. */
  boolean isManager() {
    return manager.isWanted();
  }

  LocalNode status() {
    String wrong = problem.isEmpty() ? manager.problem() : problem;
    return new LocalNode(
        state(wrong),
        identity.current().nodeId(),
        HostPort.manager(state.advertise()).host(),
        isManager(),
        manager.get().map(Manager::isReady).orElse(false) && wrong.isEmpty(),
        wrong,
        state.managers());
  }

  private LocalNode.State state(String wrong) {
    if (!wrong.isEmpty()) {
      return LocalNode.State.ERROR;
    }
    return joining && !registered.isDone() ? LocalNode.State.PENDING : LocalNode.State.ACTIVE;
  }

  String nodeId() {
    return identity.current().nodeId();
  }

  /**
   * Where other managers can go on without this one, has them do so: a manager that just vanished
   * would count against their majority for ever. What fails is left as it is.
   */
  void leaveLog() {
    manager.get().ifPresent(own -> SelfDemotion.hand(own, nodeId()));
  }

  /** Stops and removes every task of this node. */
  void removeTasks() throws IOException {
    await(worker.leave(), STOPPED_WITHIN, "the node's tasks did not stop");
  }

  private static <T> T await(CompletionStage<T> stage, Duration within, String otherwise)
      throws IOException {
    try {
      return stage.toCompletableFuture().get(within.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException(otherwise + " within " + within.toSeconds() + " s", e);
    } catch (ExecutionException | CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(otherwise + ": " + cause.getMessage(), cause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(otherwise + ": interrupted", e);
    }
  }

  /** This node's program, or this membership, is about to begin anew: its tasks are to stay. */
  void takeBreak() {
    try {
      await(
          worker.takeBreak(),
          BREAK_TAKEN_WITHIN,
          "no manager acknowledged that this daemon is restarting");
    } catch (IOException e) {
      LOG.info(
          "the managers may mark this node Down while its daemon is stopped: {}", Reason.of(e));
    }
  }

  @Override
  public void close() {
    former.ifPresent(FormerIdentities::close);
    renewal.close();
    worker.close();
    manager.close();
    files.close();
    engines.all().close();
    channels.close();
    // The calls above queued their last steps on the loop.
    loop.execute(loop::close);
    if (!loop.awaitTermination(LOOP_ENDED_WITHIN)) {
      LOG.warn("this node's swarm agent did not stop within {} s", LOOP_ENDED_WITHIN.toSeconds());
      loop.close();
    }
    blocking.shutdownNow();
  }
}
