package dev.swarm.manager;

import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.control.node.LogLineage;
import dev.swarm.core.control.node.NodeAdmission;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.core.report.health.LogPosition;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tls.BorrowedThread;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.dispatcher.Dispatcher;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.manager.metrics.RestartCounts;
import dev.swarm.manager.raft.RatisLog;
import dev.swarm.manager.raft.members.LogVoters;
import dev.swarm.manager.rpc.tls.CallerAddress;
import dev.swarm.manager.rpc.tls.LocalCallers;
import dev.swarm.manager.rpc.tls.UserAuthenticator;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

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
@PublicApi.Only({
  "admitWorker",
  "close",
  "diagnose",
  "inMemory",
  "link",
  "localChannel",
  "ready",
  "start",
  "when"
})
public final class Manager implements AutoCloseable {
  private final ManagerLifecycle lifecycle;
  private final ManagerComponents parts;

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
    lifecycle =
        new ManagerLifecycle(options, log, measures, plugins, clock, new SecureRandom(), shared);
    parts = lifecycle.parts();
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

  /**
   * Completes once this manager is the leader of an initialized cluster, or is a voter that knows
   * the leader. Fails if the manager stops first.
   */
  public CompletionStage<Void> ready() {
    return parts.leadershipHandler.ready().minimalCompletionStage();
  }

  /**
   * Completes once this manager is a Raft voter at its current address. Fails if the manager stops
   * first.
   */
  public CompletionStage<Void> entered() {
    return lifecycle.entered();
  }

  /**
   * Completes when the manager stops: normally after {@link #close} or removal from the Raft group,
   * otherwise exceptionally. Resources are released automatically; {@link #close} waits for that.
   */
  public CompletionStage<Void> ended() {
    return lifecycle.ended();
  }

  public boolean leads() {
    return parts.leads();
  }

  /**
   * Waits until {@link #leads} changes or this manager closes, for at most {@code limit}.
   *
   * @return false, without waiting, if it is closed or {@link #leads} already differs from {@code
   *     led}
   */
  public boolean awaitLeadershipChange(boolean led, Duration limit) throws InterruptedException {
    return parts.leadershipHandler.awaitChange(led, limit);
  }

  /** Returns this leader's fencing token, if a quorum confirms its leadership now. Blocks. */
  public OptionalLong confirmLeadership() throws InterruptedException {
    return leads() ? parts.confirmer.confirm() : OptionalLong.empty();
  }

  /** Returns whether {@link #ready} has completed normally. The leader may have been lost since. */
  public boolean isReady() {
    CompletableFuture<Void> ready = parts.leadershipHandler.ready();
    return ready.isDone() && !ready.isCompletedExceptionally();
  }

  /** Returns the leader's node ID and address, if another manager is the leader. */
  public Optional<Peer> otherLeader() {
    return leads() ? Optional.empty() : parts.leader.leader();
  }

  /** Returns the interface for reading and changing the cluster state through this manager. */
  public Requests requests() {
    return parts.control;
  }

  /**
   * Completes with the first state, current or future, that satisfies {@code condition}. Fails if
   * the manager closes first or the condition throws.
   *
   * @param condition evaluated after every commit on the Raft log's thread; must be quick,
   *     non-blocking and free of side effects
   */
  public CompletionStage<Snapshot> when(Predicate<Snapshot> condition) {
    return parts.stateConditionNotifier.when(condition);
  }

  /**
   * Returns an in-process channel to the leader's gRPC services, such as Control and Logs. Calls
   * carry this manager's identity.
   */
  public Channel localChannel() {
    return LocalCallers.withCallingUser(parts.localChannel);
  }

  /** Sets a listener for when this manager finds a leader, or becomes one. It must not block. */
  public void onFollowing(Runnable listener) {
    parts.leadershipHandler.onFollowing(listener);
  }

  /** Dials another manager at its present address, until Raft has recorded that. */
  public void relocate(Peer found) {
    parts.relocate(found);
  }

  /** Records for the health report whether a node that asked this peer is in another swarm. */
  public void recordBootstrapQuestion(String machine, String host, boolean foreign) {
    parts.checkups.own().foreignNodes().record(machine, host, foreign);
  }

  /**
   * Returns whether this manager has stored any part of the Raft log. Works after it has stopped.
   */
  public boolean hasStoredLog() throws IOException {
    Optional<Path> entries = parts.options.directory().map(ManagerRaftLog::entries);
    return entries.isPresent()
        && RatisLog.exists(entries.get(), parts.options.identity().current().clusterId());
  }

  /** Returns the end of the Raft log; empty if it is in memory, stopped or still being copied. */
  public Optional<LogPosition> logPosition() {
    return parts.log.position();
  }

  /** Returns which history of the swarm this manager's Raft log belongs to, if it has a log. */
  public Optional<LogLineage> lineage() {
    return parts.lineage.own();
  }

  /** Returns the Raft voters, whose reachability only the leader knows. */
  public LogVoters voters() {
    return parts.voters;
  }

  /** Opens an in-process channel for this node's agent, which the caller must shut down. */
  public ManagedChannel openLocalChannel() {
    return InProcessChannelBuilder.forName(parts.localName)
        .intercept(CallerAddress.ofThisMachine())
        .build();
  }

  /** Returns what a server outside the library needs to authenticate this swarm's users. */
  public UserAuthenticator users() {
    return parts.users;
  }

  /** Returns the port that the manager listens on, if any. Useful if the options specify port 0. */
  public Optional<Integer> port() {
    return lifecycle.servers().flatMap(GrpcServers::port);
  }

  ControlLoop control() {
    return parts.control;
  }

  Dispatcher dispatcher() {
    return parts.dispatcher;
  }

  /** Returns the configured address of the gRPC port, if this manager has one. */
  public Optional<InetSocketAddress> listenAddress() {
    return parts.options.listen();
  }

  List<MethodDescriptor<?, ?>> portMethods() {
    return lifecycle.servers().map(GrpcServers::portMethods).orElse(List.of());
  }

  /** Returns the number of open gRPC streams that {@code node} started or forwarded. */
  int streamsOf(NodeId node) {
    return lifecycle.servers().map(open -> open.streamsOf(node)).orElse(0);
  }

  /** Registers a worker that will run in this JVM and connect through {@link #link}. */
  public CompletionStage<NodeId> admitWorker() {
    return parts.control.submit(NodeAdmission.local(new NodeId(parts.context.ids().next())));
  }

  /**
   * Creates an in-process connection to this manager for the agent of node {@code id}. The node
   * registers with this manager's advertised host as its address.
   */
  public AgentLink link(NodeId id) {
    return lifecycle.link(id);
  }

  /**
   * Returns a description of each object, such as a service or node, whose reconciliation keeps
   * failing with an internal error. This leader retries each with exponential backoff.
   */
  public List<String> setAside() {
    return parts.control.setAside();
  }

  /**
   * Checks the cluster's health by querying every manager, even without a leader. Takes up to about
   * 5 s if a manager does not respond.
   */
  public CompletionStage<HealthReport> health() {
    return parts.checkups.cluster().report();
  }

  /** Returns the latest result of {@link #health}, if any. */
  public Optional<HealthReport> lastHealth() {
    return parts.checkups.cluster().last();
  }

  /** Like {@link #health}, with each problem's kind, object, severity, start time and remedy. */
  public CompletionStage<Diagnosis> diagnose() {
    return parts.checkups.cluster().diagnose();
  }

  /** Like {@link #diagnose}, with the facts that the check has gathered. */
  public CompletionStage<HealthCheckResult> checkHealth() {
    return parts.checkups.cluster().check();
  }

  /** Returns the latest result of {@link #diagnose} or {@link #health}, if any. */
  public Optional<Diagnosis> lastDiagnosis() {
    return parts.checkups.cluster().lastDiagnosis();
  }

  /**
   * Returns the result of the periodic health check, which the first call starts if the manager has
   * no metrics. Empty if no check has finished for a minute. Never blocks.
   */
  public Optional<HealthCheckResult> monitoredHealth() {
    return parts.checkups.monitor().latest();
  }

  /** Returns each service's restarts and memory kills by its name; zero without metrics. */
  public Map<String, RestartCounts.Counts> restartCounts() {
    return parts.restarts.byName(requests().snapshot());
  }

  /**
   * Performs a linearizable read: the state includes every change acknowledged before this call.
   */
  public CompletionStage<Snapshot> upToDate() {
    return parts.upToDate();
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
            .thenCompose(now -> parts.keySync.flush(now.cluster().orElseThrow()));
    return lifecycle.failingOnClose(stored);
  }

  /** Returns the number of requests that are queued for this manager's control loop. */
  public int waiting() {
    return parts.control.waiting();
  }

  /** Returns the number of unexpected exceptions that this manager has caught without stopping. */
  long internalErrorCount() {
    return parts.control.faults().total();
  }

  @Override
  public void close() {
    lifecycle.close();
  }
}
