package dev.swarm.worker.lifecycle;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.SessionError;
import dev.swarm.core.control.node.LogLineage;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.host.Timeouts;
import dev.swarm.host.grpc.LineageFiles;
import dev.swarm.host.grpc.LineageSender;
import dev.swarm.host.tls.BorrowedThread;
import dev.swarm.host.wording.JavaWording;
import dev.swarm.worker.Worker;
import dev.swarm.worker.agent.logs.LogArchive;
import dev.swarm.worker.agent.session.AgentListener;
import dev.swarm.worker.agent.session.GrpcAgentLink;
import dev.swarm.worker.agent.stats.HostMemoryReader;
import dev.swarm.worker.agent.task.ShellKillTimer;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.SwarmVersion;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskThreads;
import dev.swarm.worker.identity.CertificateProblem;
import dev.swarm.worker.identity.DispatcherChannels;
import dev.swarm.worker.identity.KeyPassphrase;
import dev.swarm.worker.identity.MembershipFiles;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.os.FileDisk;
import dev.swarm.worker.runtime.host.FormerIdentities;
import dev.swarm.worker.runtime.host.NodeEngines;
import dev.swarm.worker.runtime.host.NodeRuntime;
import dev.swarm.worker.runtime.host.OverlayNetworking;
import docker.swarmkit.v1.EncryptionKey;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.WeightedPeer;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles and runs a node's agent, task engines and manager for as long as the node is in a
 * swarm.
 */
public final class Membership implements AutoCloseable {
  static final Duration REGISTRATION_TIMEOUT = Duration.ofSeconds(20);

  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
  private static final Duration AGENT_START_TIMEOUT = Duration.ofSeconds(30);
  static final Duration TASKS_STOP_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration RESTART_NOTICE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration REPLACEMENTS_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration STORE_RETRY = Duration.ofSeconds(2);
  private static final Duration LOOP_STOP_TIMEOUT = Duration.ofSeconds(10);

  /** The data directory, runtime and settings that a node keeps after it leaves a swarm. */
  record Host(
      NodeDirectory directory,
      NodeRuntime runtime,
      Supplier<String> hostname,
      boolean exec,
      Consumer<Membership> followAddresses) {}

  private final SystemClock clock = new SystemClock();
  private final ExecutorService blocking = NodeThreads.executor("swarm-agent-call");
  private final ThreadEventLoop loop =
      new ThreadEventLoop(
          "swarm-agent",
          failure ->
              LOG.error(
                  "internal error in this node's swarm agent; the agent keeps running; please"
                      + " report this bug",
                  failure));
  private final CompletableFuture<Void> registered = new CompletableFuture<>();
  private final LineageSender lineageSender = new LineageSender(this::lineage);
  private final Object closing = new Object();
  private final Startup.Kind kind;
  private final NodeDirectory directory;
  private final MembershipFiles files;
  private final IdentityHolder identity;
  private final DispatcherChannels channels;
  private final Optional<OverlayNetworking> networks;
  private final NodeEngines engines;
  private final Optional<FormerIdentities> former;
  private final ManagerRole manager;
  private final NodeCertificateUpdater certificate;
  private final NetworkAttachments attachments;
  private final Worker worker;
  private final Consumer<Membership> followAddresses;
  private final AtomicBoolean following = new AtomicBoolean();
  private volatile NodeDirectory.State state;
  private volatile String storeProblem = "";
  private Cancellable storeRetry = () -> {}; // guarded by this
  private volatile Optional<SessionError> refusedAsCopy = Optional.empty();
  private volatile boolean removed;
  private volatile boolean connectsRemotely;
  private volatile boolean connected;
  private volatile String managerAddress = "";
  private volatile Optional<Channel> agentChannel = Optional.empty();
  private volatile boolean closed;

  private Membership(Host host, NodeIdentity initial, NodeDirectory.State state, Startup startup)
      throws IOException {
    SecureRandom random = new SecureRandom();
    this.state = state;
    followAddresses = host.followAddresses();
    kind = startup.kind();
    directory = host.directory();
    files = new MembershipFiles(directory, initial, startup.unlock());
    identity = new IdentityHolder(initial, clock);
    networks = host.runtime().networks();
    networks.ifPresent(own -> own.join(new NodeId(initial.nodeId()), advertisedHost()));
    FileDisk disk = new FileDisk(directory.worker());
    engines = host.runtime().openEngines(initial.nodeId(), directory, clock);
    engines.inProcess().forEach(engine -> TaskThreads.whenEnded(engine, tasks -> {}));
    channels = new DispatcherChannels(blocking, clock, lineageSender);
    former =
        host.runtime()
            .formerIdentities(initial.nodeId(), random, NodeThreads.factory("swarm-cleanup"));
    ManagerRole.Context context =
        new ManagerRole.Context(
            directory,
            identity,
            this::state,
            files,
            loop,
            blocking,
            () ->
                reconnectAgent(
                    "the manager on this node started or stopped, so the agent must reconnect"),
            this::connectThroughLocalManager,
            this::renewCertificate,
            this::seek,
            host.runtime().managedPlugins());
    manager = startup.manager().create(context);
    certificate =
        new NodeCertificateUpdater(
            context,
            channels,
            lineageSender,
            clock,
            random,
            manager::reconcile,
            this::reconnectAgent);
    attachments = new NetworkAttachments(engines.attachments(), context, channels);
    Worker.Builder agent =
        Worker.builder()
            .nodeId(initial::nodeId)
            .currentHostname(host.hostname())
            .conditions(this::checkAddresses)
            .hostReport(HostMemoryReader.LOCAL::read, () -> networks.map(OverlayNetworking::paths))
            .instance(directory.root().toString())
            .exec(host.exec())
            .killTimer(ShellKillTimer.ofThisMachine())
            .leaseTimer(this::interruptAfter)
            .engine(engines.all())
            .disk(disk)
            .logArchive(new LogArchive(directory.taskLogs(), clock))
            .eventLoop(loop)
            .clock(clock)
            .random(random)
            .links(this::connect)
            .managers(state.managerAddresses())
            .tlsInfo(certificate::tlsInfo)
            .listener(new SessionListener())
            .dataPathAddr(() -> this.state.dataPath())
            .program(SwarmVersion.CURRENT);
    networks.ifPresent(
        own -> agent.dataPlane(own.plane()).hearsay(own.hearsay(), this::dataPathHost));
    worker = agent.build();
  }

  /**
   * Starts the node's agent, engines and any manager, without waiting for the agent to register.
   *
   * @param keepsFiles whether the node will resume from its files if this start fails
   */
  static Membership start(
      Host host,
      NodeIdentity identity,
      NodeDirectory.State state,
      Startup startup,
      BooleanSupplier keepsFiles)
      throws IOException {
    Membership membership = new Membership(host, identity, state, startup);
    try {
      membership.startParts(startup);
      return membership;
    } catch (IOException | RuntimeException e) {
      if (startup.kind() == Startup.Kind.JOIN
          && !keepsFiles.getAsBoolean()
          && membership.manager.isReady()) {
        // The caller deletes the Raft log, and a voter without one would count against the quorum.
        var _ = Thread.interrupted();
        membership.manager.leaveRaftGroup();
      }
      membership.close();
      throw e;
    }
  }

  private void startParts(Startup startup) throws IOException {
    NodeDirectory.State completed = AddressMonitor.now().completed(state);
    if (!completed.equals(state)) {
      state = completed;
      storeState();
    }
    if (isManager()) {
      manager.start(startup);
    } else {
      // The node may have stopped between a demotion and the removal of the manager's files.
      directory.deleteManager();
    }
    if (former.isPresent()) {
      former.get().start();
      // A restart must not wait, because the engine may itself be waiting for this node.
      if (kind != Startup.Kind.RESUME) {
        former.get().awaitFirstAttempt();
      }
    }
    Waits.await(worker.start(), AGENT_START_TIMEOUT, "this node's swarm agent did not start");
    certificate.schedule().start();
  }

  /**
   * Follows the machine to its new addresses, or returns those that it has lost. A node with other
   * managers must register first, which shows that it is not a copy of a running machine.
   */
  private List<NodeCondition> checkAddresses() {
    AddressMonitor monitor = AddressMonitor.now();
    NodeDirectory.State now = state;
    NodeDirectory.State next = monitor.followed(now, false);
    boolean alone = isManager() && now.isOnlyManager();
    if (!next.equals(now) && (alone || hasRegistered()) && !following.getAndSet(true)) {
      followAddresses.accept(this);
    }
    return monitor.conditions(next);
  }

  /** Restores {@link #checkAddresses} after a move that did not take place. */
  void stay() {
    following.set(false);
  }

  /** Throws if the managers have refused this machine as a copy of another. */
  void requireOriginal() {
    Optional<SessionError> refusal = refusedAsCopy;
    if (refusal.isPresent()) {
      throw new NodeStateException(refusal.get().message());
    }
  }

  private Cancellable interruptAfter(String taskId, Duration delay) {
    Runnable interrupt =
        () -> engines.inProcess().forEach(engine -> TaskThreads.interrupt(engine, taskId));
    Future<?> timer =
        Timeouts.schedule(NodeThreads::start, interrupt, delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  private String advertisedHost() {
    return HostPort.manager(state.advertise()).host();
  }

  private String dataPathHost() {
    return state.dataPath().isEmpty() ? advertisedHost() : state.dataPath();
  }

  private void reconnectAgent(String reason) {
    worker.reconnect(reason);
  }

  /** Only then do the manager's Raft replies replace most of the agent's heartbeats. */
  private void connectThroughLocalManager() {
    if (connectsRemotely) {
      reconnectAgent("the manager on this node has found the leader");
    }
  }

  /** The lineage of this node's Raft log; empty if it has none. */
  Optional<LogLineage> lineage() {
    Optional<LogLineage> current = manager.lineage();
    return current.isPresent() ? current : new LineageFiles(directory.manager()).read();
  }

  private void renewCertificate() {
    certificate.schedule().renewNow();
  }

  private AgentLink connect(String address) {
    managerAddress = address;
    Optional<AgentLink> local = manager.linkIfLeader();
    connectsRemotely = local.isEmpty();
    if (local.isPresent()) {
      return local.get();
    }
    HostPort to = HostPort.manager(preferRemote(address));
    return new GrpcAgentLink(
        () -> {
          // The local manager learns of a new leader first, and then ends the calls that it
          // forwards.
          Optional<ManagedChannel> own = manager.openChannelIfFollower();
          connectsRemotely = own.isEmpty();
          ManagedChannel standing = own.orElseGet(() -> channels.open(to, identity));
          agentChannel = Optional.of(standing);
          return standing;
        },
        () -> manager.openChannelIfFollower().orElseGet(() -> channels.openPooled(to, identity)));
  }

  /** Returns {@code address}, or another manager's if {@code address} is this node's own. */
  private String preferRemote(String address) {
    return address.equals(state.advertise())
        ? state.managerAddresses().stream()
            .filter(other -> !other.equals(address))
            .findFirst()
            .orElse(address)
        : address;
  }

  private final class SessionListener implements AgentListener {
    @Override
    public void registered(String sessionId) {
      connected = true;
      removed = false; // a restore of the swarm can undo the removal
      registered.complete(null);
      var _ = checkAddresses();
      if (manager.awaitsRole()) {
        Membership.this.renewCertificate();
      }
    }

    @Override
    public void sessionLost(String cause, Duration retryIn) {
      connected = false;
      SessionError error = SessionError.decode(cause);
      if (error.reportsRemovalOf(nodeId())) {
        removed = true;
      }
      if (error.kind() == SessionError.Kind.COPY_OF_NODE) {
        refusedAsCopy = Optional.of(error);
        blocking.execute(manager::close); // it would ask for Raft votes in the original's name
      }
    }

    @Override
    public void managers(List<WeightedPeer> peers) {
      List<LocalNodeStatus.Peer> known =
          peers.stream()
              .map(p -> new LocalNodeStatus.Peer(p.getPeer().getNodeId(), p.getPeer().getAddr()))
              .toList();
      if (!known.equals(state.managers())) {
        state = state.withManagers(known);
        blocking.execute(Membership.this::storeState);
      }
    }

    @Override
    public void rootCertificates(ByteString pem) {
      certificate.rootReported(pem);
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
      certificate.roleReported(node.getRole());
    }

    @Override
    public void renewCertificate() {
      Membership.this.renewCertificate();
    }
  }

  /** Saves the addresses, and retries a failure in the background. */
  synchronized void storeState() {
    try {
      files.store(state);
      storeProblem = "";
    } catch (IOException e) {
      boolean repeated = !storeProblem.isEmpty();
      storeProblem =
          "cannot save the list of manager addresses to the data directory: " + e.getMessage();
      if (!repeated) {
        LOG.error(storeProblem);
      }
      storeRetry.cancel();
      storeRetry = loop.schedule(STORE_RETRY, () -> blocking.execute(this::storeState));
    }
  }

  /** Completes at the agent's first registration, and fails if this membership ends before. */
  CompletionStage<Void> registration() {
    return registered;
  }

  /** Whether the agent has registered with a manager since this membership started. */
  public boolean hasRegistered() {
    return registered.state() == Future.State.SUCCESS;
  }

  /**
   * Waits up to 20 s for the agent to register with a manager. After that, the agent keeps trying.
   */
  public void awaitRegistered() {
    var _ = awaitRegistered(REGISTRATION_TIMEOUT);
  }

  /** Waits until the agent has registered and the local manager, if any, is ready for requests. */
  boolean awaitRegistered(Duration timeout) {
    try {
      Waits.await(
          manager.settled().thenCompose(_ -> registered),
          timeout,
          "registration continues in the background: this node did not register with the managers");
      return true;
    } catch (IOException e) {
      LOG.warn(e.getMessage());
      return false;
    }
  }

  /**
   * Connects the agent to the managers at {@code addresses}. On failure, reverts to the previous
   * managers.
   */
  void reconnect(List<String> addresses) throws IOException {
    List<String> before = state.managerAddresses();
    try {
      // The manager that accepts the node sends the new manager list, which is then stored.
      Waits.await(
          worker.seek(addresses),
          REGISTRATION_TIMEOUT,
          "no manager at the given address accepted this node");
    } catch (IOException e) {
      var _ = worker.seek(before);
      throw e;
    }
  }

  /** Stops the tasks and disconnects the agent. The manager keeps running. */
  public void suspendAgent() {
    worker.suspend();
    loop.execute(() -> connected = false);
  }

  public void resumeAgent() {
    worker.resume();
    var _ = worker.seek(state.managerAddresses()); // the managers may have moved meanwhile
  }

  /** Whether the agent has a session now. */
  public boolean isConnected() {
    return connected;
  }

  /** Whether the machine has lost an address that this node uses. */
  public boolean hasLostAddress() {
    return !AddressMonitor.now().gone(state).isEmpty();
  }

  /** Makes an agent without a session try the present addresses of these managers. */
  public void seek(List<LocalNodeStatus.Peer> found) {
    loop.execute(() -> {
      if (!connected && !state.managers().containsAll(found)) {
        List<LocalNodeStatus.Peer> known = new ArrayList<>(state.managers());
        known.removeIf(old -> found.stream().anyMatch(peer -> peer.nodeId().equals(old.nodeId())));
        known.addAll(0, found);
        state = state.withManagers(known);
        blocking.execute(Membership.this::storeState);
        var _ = worker.seek(state.managerAddresses());
      }
    });
  }

  public ManagerRole manager() {
    return manager;
  }

  public NetworkAttachments attachments() {
    return attachments;
  }

  /** The agent's latest connection to a manager. It fails calls once the agent has given it up. */
  public Optional<Channel> agentChannel() {
    return agentChannel;
  }

  Optional<KeyPassphrase> unlockKey() {
    return files.unlockKey();
  }

  public NodeIdentity identity() {
    return identity.current();
  }

  public String nodeId() {
    return identity.current().nodeId();
  }

  public NodeDirectory.State state() {
    return state;
  }

  /** Whether the certificate has the manager role. The manager itself need not be running. */
  public boolean isManager() {
    return identity.current().role() == NodeRole.MANAGER;
  }

  boolean hasValidCertificate() {
    return identity.current().isValidAt(clock.now());
  }

  LocalNodeStatus status() {
    String problem =
        refusedAsCopy
            .map(SessionError::message)
            .orElse(
                removed
                    ? SessionError.removalOf(nodeId()) + ". Make this node leave, and join again"
                    : storeProblem);
    String error = problem.isEmpty() ? manager.problem() : problem;
    if (error.isEmpty()) {
      error = CertificateProblem.of(identity.current(), clock.now());
    }
    LocalNodeStatus.State now = LocalNodeStatus.State.ACTIVE;
    if (!error.isEmpty()) {
      now = LocalNodeStatus.State.ERROR;
    } else if (kind == Startup.Kind.JOIN && !registered.isDone()) {
      now = LocalNodeStatus.State.PENDING;
    }
    return new LocalNodeStatus(
        now,
        nodeId(),
        advertisedHost(),
        isManager(),
        manager.isReady() && error.isEmpty(),
        error,
        state.managers());
  }

  /** Leaves the Raft group, removes this node's tasks, and stops its agent and manager. */
  void leave(boolean force) {
    if (isManager() && !force) {
      throw new NodeStateException(manager.leaveWarning());
    }
    manager.leaveRaftGroup();
    try {
      Waits.await(worker.leave(), TASKS_STOP_TIMEOUT, "the node's tasks did not stop");
    } catch (IOException e) {
      if (!force) {
        throw new SwarmException(e.getMessage() + "; use --force to leave anyway", e);
      }
      LOG.warn(
          JavaWording.of("leaving the swarm because of --force, despite this error: {}"),
          e.getMessage());
    }
    close();
  }

  /** Notifies the managers of a graceful stop, so that they do not reschedule the node's tasks. */
  void announceRestart() {
    if (HostShutdown.isUnderWay()) {
      LOG.info("the host is shutting down: the managers will mark this node Down");
      return;
    }
    try {
      Waits.await(
          worker.takeBreak(),
          RESTART_NOTICE_TIMEOUT,
          "no manager acknowledged that this daemon is restarting");
    } catch (IOException e) {
      LOG.info(
          JavaWording.of(
              "the managers may mark this node Down while its daemon is stopped: " + Reason.of(e)));
    }
  }

  /**
   * Like {@link #close}, and has the managers replace the in-process tasks when those end.
   *
   * @param continuing the engines whose tasks outlive this node
   */
  void closeAndHandOver(List<SimpleEngine> continuing) {
    List<SimpleEngine> ending = new ArrayList<>(engines.inProcess());
    ending.removeAll(continuing);
    List<SimpleEngine> unreported = new ArrayList<>(engines.inProcess());
    close(() -> {
      if (unreported.removeAll(TaskHandover.stopAndReport(ending, this::linkToLeader))) {
        awaitReplacements();
      }
    });
    List<String> others =
        state.managers().stream()
            .filter(peer -> !peer.nodeId().equals(nodeId()))
            .map(LocalNodeStatus.Peer::addr)
            .toList();
    TaskHandover handover = new TaskHandover(identity(), others, clock);
    unreported.forEach(engine ->
        TaskThreads.whenEnded(engine, tasks -> BorrowedThread.run(() -> handover.report(tasks))));
  }

  /** A change of the leader would end the sessions that deliver the replacements. */
  private void awaitReplacements() {
    try {
      Waits.await(
          manager.replacementsStarted(), REPLACEMENTS_TIMEOUT, "the replacements did not start");
    } catch (IOException e) {
      LOG.debug("stopping without waiting for this node's replacement tasks", e);
    }
  }

  private Optional<AgentLink> linkToLeader() {
    return connected ? Optional.of(connect(managerAddress)) : Optional.empty();
  }

  @Override
  public void close() {
    close(() -> {});
  }

  private void close(Runnable afterAgent) {
    synchronized (closing) {
      if (!closed) {
        closed = true;
        stopParts(afterAgent);
      }
    }
  }

  private void stopParts(Runnable afterAgent) {
    registered.completeExceptionally(
        new IllegalStateException(
            "this node left the swarm or shut down before it registered with a manager"));
    former.ifPresent(cleanup -> cleanup.close());
    certificate.schedule().close();
    worker.close();
    afterAgent.run();
    manager.close();
    files.close();
    engines.all().close();
    channels.close();
    // The calls above queued their last steps on the loop.
    loop.execute(loop::close);
    if (!loop.awaitTermination(LOOP_STOP_TIMEOUT)) {
      LOG.warn("this node's swarm agent did not stop within {} s", LOOP_STOP_TIMEOUT.toSeconds());
      loop.close();
    }
    blocking.shutdownNow();
  }
}
