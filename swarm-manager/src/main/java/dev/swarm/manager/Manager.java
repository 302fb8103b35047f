package dev.swarm.manager;

import dev.swarm.core.PublicApi;
import dev.swarm.core.codec.EntryCodec;
import dev.swarm.core.control.cluster.ClusterSecrets;
import dev.swarm.core.control.node.CertificateStanding;
import dev.swarm.core.control.node.NodeAdmission;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.LeaderHeapController;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.orchestrator.ScheduleController;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.plan.Requests;
import dev.swarm.core.port.AgentLink;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.IdSource;
import dev.swarm.core.port.Reason;
import dev.swarm.core.port.ReplicatedLog.Peer;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.Heap;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.host.grpc.GrpcProviders;
import dev.swarm.host.internal.ManagedPlugins;
import dev.swarm.host.tls.BorrowedThread;
import dev.swarm.manager.alert.AlertFeature;
import dev.swarm.manager.api.ControlSettings;
import dev.swarm.manager.api.HealthService;
import dev.swarm.manager.api.WatchService;
import dev.swarm.manager.backup.BackupFeature;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.ca.ClusterKeys;
import dev.swarm.manager.ca.RootKeeper;
import dev.swarm.manager.dispatcher.Dispatcher;
import dev.swarm.manager.dispatcher.DispatcherService;
import dev.swarm.manager.dispatcher.internal.PluginSecretProvider;
import dev.swarm.manager.edge.DirectCalls;
import dev.swarm.manager.edge.Edge;
import dev.swarm.manager.edge.NodeAddresses;
import dev.swarm.manager.edge.RemoteLog;
import dev.swarm.manager.exec.ExecBroker;
import dev.swarm.manager.health.HealthFeature;
import dev.swarm.manager.image.ImageFeature;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.loop.Faults;
import dev.swarm.manager.loop.FeatureContext;
import dev.swarm.manager.loop.HostTimeZones;
import dev.swarm.manager.members.LeaderChannel;
import dev.swarm.manager.members.LeaderGate;
import dev.swarm.manager.members.LogVoters;
import dev.swarm.manager.members.MembershipFeature;
import dev.swarm.manager.members.UnlockKeySync;
import dev.swarm.manager.metrics.Failovers;
import dev.swarm.manager.metrics.Measured;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.manager.proxy.ProxyFeature;
import dev.swarm.manager.raft.RatisLog;
import dev.swarm.manager.servicelogs.LogBroker;
import dev.swarm.manager.tls.Authority;
import dev.swarm.manager.tls.CallerAddress;
import dev.swarm.manager.tls.LocalCallers;
import dev.swarm.manager.tls.OpenCalls;
import dev.swarm.manager.tls.P521NodeDetector;
import dev.swarm.manager.tls.UserAuthenticator;
import dev.swarm.manager.volume.VolumeFeature;
import dev.swarm.v1.ReadIndexRequest;
import dev.swarm.v1.RecoveryGrpc;
import docker.swarmkit.v1.NodeSpec;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A swarm manager: stores service specs and assigns their tasks to workers. It can be embedded in
 * an application, as it is in {@code swarm daemon}.
 *
 * <pre>{@code
 * try (Manager manager = Manager.inMemory()) {
 *   manager.ready().toCompletableFuture().join();
 *   ControlGrpc.newBlockingStub(manager.localChannel()).createService(request);
 * }
 * }</pre>
 *
 * <p>All methods are thread-safe. Once the manager is closed or has stopped by itself, pending and
 * new operations fail with an {@link IllegalStateException}, and its agent links are closed. After
 * a fatal error, {@link #ended} and a pending {@link #ready} fail with that error instead.
 */
@PublicApi
public final class Manager implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Manager.class);
  private static final String CLOSED = "the manager has been shut down";
  private static final int HANDOVER_SECONDS_MAX = 3;
  private static final int READ_SECONDS_MAX = 10;
  private static final Duration LAST_WRITE_WITHIN = Duration.ofSeconds(10);

  private final ManagerOptions options;
  private final Clock clock;
  private final SecureRandom random = new SecureRandom();
  private final IdSource ids = new RandomIds(random);
  private final ClusterSecrets secrets;
  private final EventLoop controlEvents;
  private final EventLoop dispatchEvents;
  private final EventLoop memberEvents;
  private final EventLoop logEvents;
  private final ExecutorService blocking = NodeThreads.executor("swarm-manager");
  private final ExecutorService portCalls = portCallPool();

  /** A platform thread: it wakes every second, and a virtual thread would wake several others. */
  private final Thread membershipCheck =
      Thread.ofPlatform().daemon().name("swarm-membership").unstarted(this::keepMembership);

  private final ManagerRaftLog log;
  private final LogVoters voters;
  private final ControlLoop control;
  private final Dispatcher dispatcher;
  private final LogBroker broker;
  private final ExecBroker execs;
  private final VolumeFeature volumes;
  private final BackupFeature backups;
  private final ProxyFeature proxy;
  private final ImageFeature images;
  private final StateConditionNotifier stateConditionNotifier;
  private final LeaderChannel leader;
  private final LeaderGate gate;
  private final LeadershipHandler leadershipHandler;
  private final LeadershipConfirmer confirmer;
  private final MembershipFeature membership;
  private final UnlockKeySync keySync;
  private final WatchService watch;
  private final UserAuthenticator users;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> entered = new CompletableFuture<>();
  private final HealthService health = new HealthService();
  private final Measured measured;
  private final HealthFeature checkups;
  private final AlertFeature alerts;
  private final Set<LocalAgentLink> links = ConcurrentHashMap.newKeySet();
  private final Set<CompletableFuture<Void>> keyWaiters = ConcurrentHashMap.newKeySet();
  private final Object closing = new Object();
  private volatile @Nullable GrpcServers grpcServers;
  private final String localName;
  private final ManagedChannel localChannel;
  private volatile boolean closed;

  /**
   * @param shared replaces the manager's own event loops; the caller closes it
   */
  Manager(
      ManagerOptions options,
      ManagerRaftLog log,
      Measures measures,
      ManagedPlugins plugins,
      Clock clock,
      Optional<EventLoop> shared)
      throws IOException {
    this.options = options;
    this.clock = clock;
    secrets = new ClusterKeys(clock, random);
    controlEvents = shared.orElseGet(() -> eventLoop("swarm-control"));
    dispatchEvents = shared.orElseGet(() -> eventLoop("swarm-dispatcher"));
    memberEvents = shared.orElseGet(() -> eventLoop("swarm-members"));
    logEvents = shared.orElseGet(() -> eventLoop("swarm-logs"));
    this.log = log;
    measured = new Measured(measures, clock);
    voters = new LogVoters(log.log(), log.isShared());
    String self = options.identity().current().nodeId();
    control =
        new ControlLoop(
            measured.log(log.log()),
            controlEvents,
            clock,
            ids,
            Controllers.ALL
                .with(new ScheduleController(new HostTimeZones()))
                .startingWith(new LeaderHeapController(new NodeId(self), Heap.MAX_BYTES)));
    control.runTurnsBy(measured.turns());
    dispatcher =
        new Dispatcher(
            control,
            dispatchEvents,
            clock,
            ids,
            voters::weighted,
            this::caughtUp,
            new PluginSecretProvider(plugins, blocking));

    broker = new LogBroker(logEvents, clock, ids, control::snapshot);
    control.listen(dispatcher);
    if (measured.isOn()) {
      control.listen(new Failovers(measures, clock, dispatcher.heard()::silence));
    }
    control.listen(dispatcher.heard());
    control.listen(broker);
    execs = new ExecBroker(logEvents, ids, control, dispatcher.requests());
    control.listen(execs);
    leader = new LeaderChannel(log.log(), self, log::dial, log::dialBulk);
    gate = new LeaderGate(this::leads, leader::get, leader::bulk, memberEvents);
    leadershipHandler =
        new LeadershipHandler(
            control,
            options,
            voters,
            health,
            leader,
            gate,
            memberEvents,
            this::tokensRaised,
            this::stopAfterFatalError);
    control.listen(leadershipHandler);
    confirmer = new LeadershipConfirmer(log.log()::leadership, control, clock);

    FeatureContext context =
        new FeatureContext(
            new NodeId(self),
            options.directory(),
            log.log(),
            control,
            memberEvents,
            logEvents,
            blocking,
            clock,
            ids,
            random,
            plugins);
    images = new ImageFeature(context, dispatcher.requests(), log::dialBulk, this::upToDate);
    membership =
        new MembershipFeature(
            context,
            log::dial,
            log.levelFile(),
            dispatcher::managersChanged,
            images.storage()::requireCopiedFrom);
    keySync =
        new UnlockKeySync(
            memberEvents, options.unlock(), key -> log.reencrypt(key, options.sealing()));
    control.listen(keySync);
    control.listen(new RootKeeper(control, memberEvents, secrets));
    stateConditionNotifier = new StateConditionNotifier(control::snapshot, blocking);
    control.listen(stateConditionNotifier);
    volumes = new VolumeFeature(context, dispatcher.requests(), stateConditionNotifier::when);
    backups = new BackupFeature(context, dispatcher, images.storage());
    proxy = new ProxyFeature(context, options.advertise().host());
    images.startPruning();
    watch = new WatchService(blocking);
    control.listen(watch);
    users =
        new UserAuthenticator(
            control::snapshot,
            this::upToDate,
            new NodeId(self),
            options.advertise().host(),
            clock,
            random,
            memberEvents,
            blocking);
    control.listen(users);
    localName = "swarm-" + ids.next();
    GrpcProviders.registerMissing();
    localChannel = InProcessChannelBuilder.forName(localName).build();
    log.onDisk().ifPresent(own -> control.listen(new KeyRetirer(context, own, localChannel)));
    control.listen(new SecretDriverHandover(context));
    checkups =
        new HealthFeature(
            context, images.storage()::copies, log::knownPositions, log::dial, localChannel);
    alerts = new AlertFeature(context, checkups.cluster()::diagnose);

    try {
      GrpcServers servers = serve(services(context));
      grpcServers = servers;
      log.log().start(measured.machine(control.stateMachine()));
      acceptConnectionsWhenUseful(servers);
      log.ended().whenComplete(this::logEnded);
      log.onUnreachableCandidate(this::relocate);
      membershipCheck.start();
      if (measured.isOn()) {
        var _ = leadershipHandler.ready().thenRun(checkups.monitor()::start);
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Starts a manager that initializes a cluster, restarts from its own Raft log, or joins {@link
   * ManagerOptions#managers}. It serves once there is a leader; see {@link #ready}. Blocks while
   * opening the Raft log and, when joining or rejoining, for up to about 30 s more.
   *
   * @throws IOException with a user-facing message if the port is in use, the Raft log is
   *     unreadable, or no other manager admits this one
   */
  public static Manager start(ManagerOptions options) throws IOException {
    return start(options, Measures.NONE);
  }

  /**
   * Starts a manager like {@link #start(ManagerOptions)}, with metrics.
   *
   * @param measures receives the manager's operations and their durations
   */
  public static Manager start(ManagerOptions options, Measures measures) throws IOException {
    return start(options, measures, ManagedPlugins.NONE);
  }

  /**
   * Starts a manager that can call the plugins of its node's Docker Engine.
   *
   * @hidden
   */
  @PublicApi.Excluded
  public static Manager start(ManagerOptions options, Measures measures, ManagedPlugins plugins)
      throws IOException {
    try (var _ = new BorrowedThread()) {
      return new Manager(
          options,
          ManagerRaftLog.open(options, new SecureRandom(), NodeThreads::start),
          measures,
          plugins,
          new SystemClock(),
          Optional.empty());
    }
  }

  /**
   * Returns a description of the Raft entries that were lost when a new cluster was forced from a
   * damaged log; empty if none were lost.
   *
   * @param directory see {@link ManagerOptions#directory}
   */
  public static Optional<String> dropped(Path directory) throws IOException {
    return RatisLog.dropped(ManagerRaftLog.entries(directory));
  }

  /**
   * Starts the manager of a new cluster with default settings and without disk or network. Its
   * workers must run in this JVM: register them with {@link #admitWorker} and connect them with
   * {@link #link}. For other setups, use {@link #start}.
   */
  public static Manager inMemory() {
    Clock clock = new SystemClock();
    SecureRandom random = new SecureRandom();
    ClusterBootstrap bootstrap =
        ClusterBootstrap.create(
            ClusterBootstrap.defaultSpec(),
            NodeSpec.Availability.ACTIVE,
            new RandomIds(random),
            random,
            clock.now());
    IdentityHolder identity = new IdentityHolder(bootstrap.identity(), clock);
    try {
      return start(ManagerOptions.inMemory(identity, bootstrap));
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected I/O error in an in-memory manager", e);
    }
  }

  /** Registers every gRPC service that this manager serves. */
  private List<GrpcService> services(FeatureContext context) {
    NodeServices nodes = new NodeServices(context, dispatcher, log);
    List<GrpcService> services = new ArrayList<>(nodes.forAgents(options, broker));
    services.addAll(
        nodes.forManagers(health, images.storage(), checkups.own(), membership.coldStart()));
    ApiServices api =
        new ApiServices(
            context,
            controlSettings(),
            dispatcher,
            log,
            voters,
            measured,
            watch,
            broker,
            execs,
            volumes,
            backups,
            proxy,
            stateConditionNotifier::when,
            images,
            checkups.cluster(),
            alerts,
            secrets,
            portCalls);
    services.addAll(api.all());
    services.addAll(nodes.forRaft(membership.roles()));
    return services;
  }

  private GrpcServers serve(List<GrpcService> services) throws IOException {
    Authority authority =
        new Authority(
                options.identity().current().clusterId(),
                certificate -> CertificateStanding.of(control.snapshot(), certificate),
                GrpcService.accessOf(services),
                this::leads)
            .withUsers(users)
            .reportingRefusedManagers(checkups.own().rivalLeaders()::refused);
    OpenCalls calls = new OpenCalls(authority, blocking);
    control.listen(calls);
    P521NodeDetector p521Nodes = new P521NodeDetector();
    control.listen(p521Nodes);
    NodeAddresses nodeAddresses = new NodeAddresses();
    control.listen(nodeAddresses);
    DirectCalls directCalls =
        new DirectCalls(
            DispatcherService.frequentMethods(dispatcher),
            (session, method) ->
                leads() ? authority.authorizedNode(session, method) : Optional.empty());
    Edge edge =
        new Edge(nodeAddresses, portCalls, clock, new RemoteLog(), directCalls, users::accepts);
    return GrpcServers.open(
        options, localName, services, gate, authority, calls, control::snapshot, edge, p521Nodes);
  }

  /**
   * A sole manager accepts connections only when ready, because handshakes would slow the Raft log
   * replay and rejected agents would back off. A manager with peers accepts them immediately, for
   * the election.
   */
  private void acceptConnectionsWhenUseful(GrpcServers servers) {
    if (log.isOnlyVoter()) {
      var _ = leadershipHandler.ready().thenRun(servers::acceptConnections);
    } else {
      servers.acceptConnections();
    }
  }

  private ControlSettings controlSettings() {
    return new ControlSettings(voters::status, secrets, voters, this::setAside, blocking);
  }

  /**
   * Completes once this manager is the leader of an initialized cluster, or is a voter that knows
   * the leader. Fails if the manager stops first.
   */
  public CompletionStage<Void> ready() {
    return leadershipHandler.ready().minimalCompletionStage();
  }

  /**
   * Completes once this manager is a Raft voter at its current address. Fails if the manager stops
   * first.
   */
  public CompletionStage<Void> entered() {
    return entered.minimalCompletionStage();
  }

  /**
   * Completes when the manager stops: normally after {@link #close} or removal from the Raft group,
   * otherwise exceptionally. Resources are released automatically; {@link #close} waits for that.
   */
  public CompletionStage<Void> ended() {
    return ended.minimalCompletionStage();
  }

  public boolean leads() {
    return leadershipHandler.serves();
  }

  /** Returns this leader's fencing token, if a quorum confirms its leadership now. Blocks. */
  @PublicApi.Excluded
  public OptionalLong confirmLeadership() throws InterruptedException {
    return leads() ? confirmer.confirm() : OptionalLong.empty();
  }

  /** Returns whether {@link #ready} has completed normally. The leader may have been lost since. */
  public boolean isReady() {
    CompletableFuture<Void> ready = leadershipHandler.ready();
    return ready.isDone() && !ready.isCompletedExceptionally();
  }

  /** Returns the leader's node ID and address, if another manager is the leader. */
  public Optional<Peer> otherLeader() {
    return leads() ? Optional.empty() : leader.leader();
  }

  /** Returns the interface for reading and changing the cluster state through this manager. */
  public Requests requests() {
    return control;
  }

  /**
   * Completes with the first state, current or future, that satisfies {@code condition}. Fails if
   * the manager closes first or the condition throws.
   *
   * @param condition evaluated after every commit on the Raft log's thread; must be quick,
   *     non-blocking and free of side effects
   */
  public CompletionStage<Snapshot> when(Predicate<Snapshot> condition) {
    return stateConditionNotifier.when(condition);
  }

  /**
   * Returns an in-process channel to the leader's gRPC services, such as Control and Logs. Calls
   * carry this manager's identity.
   */
  public Channel localChannel() {
    return LocalCallers.withCallingUser(localChannel);
  }

  /** Sets a listener for when this manager begins to follow a leader. It must not block. */
  @PublicApi.Excluded
  public void onFollowing(Runnable listener) {
    leadershipHandler.onFollowing(listener);
  }

  /** Dials another manager at its present address, until Raft has recorded that. */
  @PublicApi.Excluded
  public void relocate(Peer found) {
    if (log.relocate(found) && leader.leader().map(Peer::id).equals(Optional.of(found.id()))) {
      leader.close(); // reopens on the next call
    }
  }

  /** Records for the health report whether a node that asked this peer is in another swarm. */
  @PublicApi.Excluded
  public void recordBootstrapQuestion(String machine, String host, boolean foreign) {
    checkups.own().foreignNodes().record(machine, host, foreign);
  }

  /**
   * Returns whether this manager has stored any part of the Raft log. Works after it has stopped.
   */
  @PublicApi.Excluded
  public boolean hasStoredLog() throws IOException {
    Optional<Path> entries = options.directory().map(ManagerRaftLog::entries);
    return entries.isPresent()
        && RatisLog.exists(entries.get(), options.identity().current().clusterId());
  }

  /** Returns the Raft voters, whose reachability only the leader knows. */
  @PublicApi.Excluded
  public LogVoters voters() {
    return voters;
  }

  /** Opens an in-process channel for this node's agent, which the caller must shut down. */
  @PublicApi.Excluded
  public ManagedChannel openLocalChannel() {
    return InProcessChannelBuilder.forName(localName)
        .intercept(CallerAddress.ofThisMachine())
        .build();
  }

  /** Returns what a server outside the library needs to authenticate this swarm's users. */
  @PublicApi.Excluded
  public UserAuthenticator users() {
    return users;
  }

  /** Returns the port that the manager listens on, if any. Useful if the options specify port 0. */
  public Optional<Integer> port() {
    GrpcServers open = grpcServers;
    return open == null ? Optional.empty() : open.port();
  }

  ControlLoop control() {
    return control;
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  /** Returns the configured address of the gRPC port, if this manager has one. */
  @PublicApi.Excluded
  public Optional<InetSocketAddress> listenAddress() {
    return options.listen();
  }

  List<MethodDescriptor<?, ?>> portMethods() {
    GrpcServers open = grpcServers;
    return open == null ? List.of() : open.portMethods();
  }

  /** Returns the number of open gRPC streams that {@code node} started or forwarded. */
  int streamsOf(NodeId node) {
    GrpcServers open = grpcServers;
    return open == null ? 0 : open.streamsOf(node);
  }

  /** Registers a worker that will run in this JVM and connect through {@link #link}. */
  public CompletionStage<NodeId> admitWorker() {
    return control.submit(NodeAdmission.local(new NodeId(ids.next())));
  }

  /**
   * Creates an in-process connection to this manager for the agent of node {@code id}. The node
   * registers with this manager's advertised host as its address.
   */
  public AgentLink link(NodeId id) {
    String host = options.advertise().host();
    LocalAgentLink link =
        new LocalAgentLink(
            id,
            host,
            dispatcher,
            broker,
            execs,
            volumes.transfers(),
            images.storage(),
            links::remove);
    links.add(link);
    if (closed) {
      link.close(CLOSED);
    }
    return link;
  }

  private CompletionStage<Void> tokensRaised() {
    return membership.coldStart().running();
  }

  private CompletionStage<Void> caughtUp() {
    GrpcServers open = grpcServers;
    return open == null ? CompletableFuture.completedFuture(null) : open.caughtUp();
  }

  private void keepMembership() {
    if (!log.isShared()) {
      entered.complete(null);
      return;
    }
    try {
      log.keepMembership(membership.roles()::enter, () -> entered.complete(null));
      logEnded(null, null);
    } catch (IOException e) {
      LOG.debug("this manager is stopping, and no longer checks its Raft membership", e);
    }
  }

  private void logEnded(@Nullable Void end, @Nullable Throwable failure) {
    if (failure != null && !closed) {
      stopAfterFatalError(failure);
    } else if (!closed) {
      LOG.info("this manager was removed from the Raft group and is stopping");
      ended.complete(null);
      NodeThreads.start(this::close);
    }
  }

  /**
   * Returns a description of each object, such as a service or node, whose reconciliation keeps
   * failing with an internal error. This leader retries each with exponential backoff.
   */
  public List<String> setAside() {
    return control.setAside();
  }

  /**
   * Checks the cluster's health by querying every manager, even without a leader. Takes up to about
   * 5 s if a manager does not respond.
   */
  public CompletionStage<HealthReport> health() {
    return checkups.cluster().report();
  }

  /** Returns the latest result of {@link #health}, if any. */
  public Optional<HealthReport> lastHealth() {
    return checkups.cluster().last();
  }

  /** Like {@link #health}, with each problem's kind, object, severity, start time and remedy. */
  public CompletionStage<Diagnosis> diagnose() {
    return checkups.cluster().diagnose();
  }

  /** Returns the latest result of {@link #diagnose} or {@link #health}, if any. */
  public Optional<Diagnosis> lastDiagnosis() {
    return checkups.cluster().lastDiagnosis();
  }

  /**
   * Returns the result of the periodic health check, which the first call starts if the manager has
   * no metrics. Empty if no check has finished for a minute. Never blocks.
   */
  @PublicApi.Excluded
  public Optional<Diagnosis> monitoredHealth() {
    return checkups.monitor().latest();
  }

  /**
   * Performs a linearizable read: the state includes every change acknowledged before this call.
   */
  public CompletionStage<Snapshot> upToDate() {
    try {
      return CompletableFuture.supplyAsync(this::readIndex, blocking)
          .thenCompose(index -> when(snapshot -> snapshot.index() >= index));
    } catch (RejectedExecutionException e) {
      return when(snapshot -> false); // fails because the manager is closed
    }
  }

  /**
   * Completes when the encryption of this manager's keys on disk matches the cluster's autolock
   * setting, as of {@code clusterVersion} or later. Fails if the keys cannot be written.
   *
   * @param clusterVersion from the reply to an update that was sent after this manager started
   */
  public CompletionStage<Void> keysStored(long clusterVersion) {
    CompletionStage<Void> stored =
        when(now -> now.cluster().filter(one -> one.meta().version() >= clusterVersion).isPresent())
            .thenCompose(now -> keySync.flush(now.cluster().orElseThrow()));
    CompletableFuture<Void> result = stored.toCompletableFuture().copy();
    keyWaiters.add(result);
    if (closed) {
      result.completeExceptionally(closedException());
    }
    return result.whenComplete((_, error) -> keyWaiters.remove(result));
  }

  private long readIndex() {
    return RecoveryGrpc.newBlockingStub(localChannel)
        .withDeadlineAfter(READ_SECONDS_MAX, TimeUnit.SECONDS)
        .readIndex(ReadIndexRequest.getDefaultInstance())
        .getIndex();
  }

  /** Returns the number of requests that are queued for this manager's control loop. */
  public int waiting() {
    return control.waiting();
  }

  /** Returns the number of unexpected exceptions that this manager has caught without stopping. */
  long internalErrorCount() {
    return control.faults().total();
  }

  /**
   * Creates the thread pool for gRPC calls on the TCP port. gRPC's shared pool is avoided because a
   * TLS server never releases it, so its threads would outlive the manager. After shutdown, tasks
   * run on the caller's thread.
   */
  private static ExecutorService portCallPool() {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        1,
        TimeUnit.MINUTES,
        new SynchronousQueue<>(),
        Thread.ofPlatform().daemon().name("swarm-rpc-", 0).factory(),
        (task, executor) -> task.run());
  }

  private ThreadEventLoop eventLoop(String name) {
    return new ThreadEventLoop(name, failure -> contain(name, failure));
  }

  /** Logs an exception from an event loop task, or stops the manager if it is fatal. */
  private void contain(String loop, Throwable failure) {
    if (Faults.endsTheManager(failure)) {
      stopAfterFatalError(failure);
    } else {
      control.faults().contain("a callback on the event loop " + loop + " failed", failure);
    }
  }

  private void stopAfterFatalError(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof EntryCodec.UnreadableEntryException || cause instanceof IOException) {
      LOG.error("this manager is stopping: {}", Reason.of(cause));
    } else {
      LOG.error(
          "this manager is stopping: a committed Raft entry could not be applied, or the JVM"
              + " failed. Restart the daemon; if the manager stops at the same entry again, report"
              + " a bug",
          failure);
    }
    leadershipHandler.ready().completeExceptionally(failure);
    ended.completeExceptionally(failure);
    NodeThreads.start(this::close);
  }

  /** Transfers leadership before a graceful shutdown, so that followers need not time out. */
  private void transferLeadership() {
    if (!leads() || log.log().peers().size() < 2) {
      return;
    }
    try {
      log.log()
          .transferLeadership("")
          .toCompletableFuture()
          .get(HANDOVER_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "cannot transfer leadership before shutdown; the remaining managers will elect a leader:"
              + " {}",
          Reason.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  static IllegalStateException closedException() {
    return new IllegalStateException(CLOSED);
  }

  @Override
  public void close() {
    synchronized (closing) {
      if (!ended.isDone() || !closed) {
        BorrowedThread.run(this::end);
      }
    }
  }

  private void end() {
    closed = true;
    execs.close();
    transferLeadership();
    volumes.stopMoves();
    backups.close();
    proxy.close();
    images.close();
    volumes.close();
    leadershipHandler.close();
    links.forEach(link -> link.close(CLOSED));
    dispatcher.close();
    watch.close();
    gate.close();
    leader.close();
    broker.close();
    GrpcServers open = grpcServers;
    if (open != null) {
      open.close();
    }
    leader.close(); // a call that arrived during the shutdown may have connected again
    localChannel.shutdownNow();
    portCalls.shutdown();
    blocking.shutdownNow();
    membershipCheck.interrupt();
    log.close();
    for (EventLoop loop : List.of(memberEvents, controlEvents, dispatchEvents, logEvents)) {
      if (loop instanceof ThreadEventLoop own) {
        own.close();
      }
    }
    // This loop writes the key files, which the caller may delete or reuse next.
    if (memberEvents instanceof ThreadEventLoop own) {
      var _ = own.awaitTermination(LAST_WRITE_WITHIN);
    }
    keyWaiters.forEach(waiter -> waiter.completeExceptionally(closedException()));
    control.close(closedException());
    stateConditionNotifier.close();
    checkups.close(closedException());
    leadershipHandler.ready().completeExceptionally(closedException());
    entered.completeExceptionally(closedException());
    ended.complete(null);
  }
}
