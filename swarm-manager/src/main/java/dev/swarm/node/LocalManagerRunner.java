package dev.swarm.node;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.control.node.LogLineage;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.wording.JavaWording;
import dev.swarm.manager.Manager;
import dev.swarm.manager.ManagerOptions;
import dev.swarm.manager.ReplacedLogException;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.manager.raft.members.ManagerJoin;
import dev.swarm.manager.raft.storage.UnlockKey;
import dev.swarm.v1.BootstrapLog;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.identity.KeyPassphrase;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.lifecycle.ManagerRole;
import dev.swarm.worker.lifecycle.Membership;
import dev.swarm.worker.lifecycle.Startup;
import dev.swarm.worker.lifecycle.Waits;
import dev.swarm.worker.lifecycle.address.NodeAddresses;
import docker.swarmkit.v1.NodeRole;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a manager while the node's certificate has the manager role: starts it after a promotion and
 * stops it after a demotion. If the manager is removed from the Raft group, the node renews its
 * certificate to learn whether it was demoted.
 */
final class LocalManagerRunner implements ManagerRole {
  private static final Logger LOG = LoggerFactory.getLogger(LocalManagerRunner.class);
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration FIRST_LEADER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration KEYS_STORED_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration RESTART_AFTER_REMOVAL = Duration.ofSeconds(2);
  private static final Duration RESERVE_AFTER_START = Duration.ofSeconds(10);
  private static final Duration RESERVE_AFTER_FAILURE = Duration.ofMinutes(10);

  record Settings(
      Measures measures, Optional<Validity> certificateValidity, Clock clock, SecureRandom random) {
    /**
     * Returns a factory for this node's manager. {@code firstStart} adjusts the options of its
     * first start only, for example to restore a backup.
     */
    ManagerRole.Factory factory(UnaryOperator<ManagerOptions> firstStart) {
      return factory(firstStart, () -> {});
    }

    /** {@code firstReady} runs when a new or joining manager is ready, before its node starts. */
    ManagerRole.Factory factory(UnaryOperator<ManagerOptions> firstStart, Runnable firstReady) {
      return context -> new LocalManagerRunner(context, this, firstStart, firstReady);
    }
  }

  private final Context node;
  private final Settings settings;
  private final UnaryOperator<ManagerOptions> firstStart;
  private final Runnable firstReady;
  private final ComponentSupervisor<Manager> componentSupervisor;
  private final DemotionInterceptor demotion;
  private final DiskReserve reserve;
  private final ManagerCertificateExtender certificate;
  private volatile Optional<ManagerCatchUp> catchUp = Optional.empty();
  private volatile Optional<BootstrapLog> lastLog = Optional.empty();
  private Cancellable reserveTimer = () -> {}; // guarded by this

  private LocalManagerRunner(
      Context node,
      Settings settings,
      UnaryOperator<ManagerOptions> firstStart,
      Runnable firstReady) {
    this.node = node;
    this.settings = settings;
    this.firstStart = firstStart;
    this.firstReady = firstReady;
    componentSupervisor =
        new ComponentSupervisor<>(new ManagerComponent(), node.loop(), node.blocking());
    reserve = new DiskReserve(node.directory().manager());
    demotion = new DemotionInterceptor(node.renewCertificate());
    certificate =
        new ManagerCertificateExtender(
            node,
            componentSupervisor::get,
            componentSupervisor::reconcile,
            settings.clock(),
            settings.random());
  }

  static LocalManagerRunner of(Membership membership) {
    return (LocalManagerRunner) membership.manager();
  }

  static Optional<KeyPassphrase> passphrase(Optional<UnlockKey> key) {
    return key.map(present -> new KeyPassphrase(present.bytes()));
  }

  Optional<Manager> running() {
    return componentSupervisor.get();
  }

  boolean hasCaughtUp(Manager running) {
    return catchUp.filter(latest -> latest.isComplete(running)).isPresent();
  }

  /** Describes the Raft log, as it last was if the manager has stopped and still has the log. */
  Optional<BootstrapLog> log() {
    Optional<BootstrapLog> current = running().flatMap(LocalManagerRunner::describeLog);
    if (current.isPresent()) {
      lastLog = current;
    }
    return lastLog;
  }

  private static Optional<BootstrapLog> describeLog(Manager manager) {
    // The voters are read last, so they are no older than the term.
    return manager
        .logPosition()
        .map(end ->
            BootstrapLog.newBuilder()
                .setTerm(end.term())
                .addAllVoters(
                    manager.voters().weighted().stream()
                        .map(voter -> voter.getPeer().getNodeId())
                        .toList())
                .build())
        .filter(log -> log.getVotersCount() > 0); // a log that has just stopped lists none
  }

  /** A gRPC channel to the leader through this node's manager; empty if no manager runs here. */
  Optional<Channel> channel() {
    return running().map(own -> ClientInterceptors.intercept(own.localChannel(), demotion));
  }

  private Manager startManager(ManagerOptions options) throws IOException {
    boolean failed = !componentSupervisor.problem().isEmpty();
    if (failed) {
      reserve.release();
    }
    Manager started = Manager.start(options, settings.measures(), node.plugins());
    catchUp = Optional.of(new ManagerCatchUp(started));
    lastLog = describeLog(started);
    started.onFollowing(node.followsLeader());
    node.loop().schedule(FIRST_LEADER_TIMEOUT, unknownVoterSeeker(started));
    fillReserve(failed ? RESERVE_AFTER_FAILURE : RESERVE_AFTER_START);
    return started;
  }

  /** A node that stopped just after a change of the managers has an outdated list of them. */
  private Runnable unknownVoterSeeker(Manager started) {
    List<String> known =
        node.state().get().managers().stream().map(LocalNodeStatus.Peer::nodeId).toList();
    List<LocalNodeStatus.Peer> unknown =
        started.voters().weighted().stream()
            .map(voter ->
                new LocalNodeStatus.Peer(voter.getPeer().getNodeId(), voter.getPeer().getAddr()))
            .filter(voter ->
                !known.contains(voter.nodeId()) && !voter.nodeId().equals(nodeId().value()))
            .toList();
    return () -> node.seekManagers().accept(unknown);
  }

  private synchronized void fillReserve(Duration delay) {
    reserveTimer.cancel();
    reserveTimer =
        node.loop()
            .schedule(
                delay,
                () ->
                    node.blocking()
                        .execute(() -> {
                          if (running().isPresent() && !reserve.fill()) {
                            fillReserve(RESERVE_AFTER_FAILURE);
                          }
                        }));
  }

  private NodeId nodeId() {
    return new NodeId(node.identity().current().nodeId());
  }

  @Override
  public void start(Startup startup) throws IOException {
    if (startup.kind() == Startup.Kind.RESUME) {
      resume();
    } else {
      awaitReady(startFirst(), startup);
      firstReady.run();
    }
  }

  /**
   * A failed join deletes the node's files. Once the leader sends its log, it can make this manager
   * a voter at any moment, so the join must continue in the background instead.
   */
  private static void awaitReady(Manager started, Startup startup) throws IOException {
    try {
      Waits.await(started.ready(), startup.patience(), "this node's swarm manager did not start");
    } catch (IOException e) {
      if (startup.kind() != Startup.Kind.JOIN || !started.hasStoredLog()) {
        throw e;
      }
      var _ = Thread.interrupted();
      LOG.warn("this manager continues to join in the background: {}", e.getMessage());
    }
  }

  /**
   * Starts the manager after a node restart, and retries a failure in the background. Waits for an
   * election only if this is the sole manager, because other managers may still be down.
   */
  private void resume() {
    try {
      Manager started = startFirst();
      if (started.voters().weighted().size() == 1 && started.voters().votes(nodeId())) {
        Waits.await(started.ready(), READY_TIMEOUT, "the managers did not elect a leader");
      }
    } catch (IOException e) {
      LOG.warn(
          JavaWording.of(
              "the swarm manager on this node is not ready; the daemon continues to start without"
                  + " waiting for the manager: "
                  + e.getMessage()));
      reconcile();
    }
  }

  private Manager startFirst() throws IOException {
    Manager started = startManager(firstStart.apply(options()));
    componentSupervisor.adopt(started);
    return started;
  }

  /** Fails without a valid certificate, so that an absurd clock cannot date the Raft entries. */
  private ManagerOptions options() throws IOException {
    certificate.requireValid();
    NodeDirectory.State state = node.state().get();
    ManagerOptions options =
        ManagerOptions.onDisk(
                node.identity(),
                node.directory().manager(),
                NodeAddresses.listen(state.listen()),
                HostPort.exact(state.advertise()))
            .withManagers(() -> node.state().get().managerAddresses())
            .withLock(
                node.files().unlockKey().map(key -> new UnlockKey(key.bytes())),
                key -> node.files().encryptWith(passphrase(key)));
    return settings.certificateValidity().map(options::withCertificateValidity).orElse(options);
  }

  /** Waits up to 3 s for this node's newly started manager to learn who leads. */
  void awaitFirstLeader() {
    Optional<Manager> own = running();
    if (own.isPresent() && !own.get().isReady()) {
      try {
        Waits.await(own.get().ready(), FIRST_LEADER_TIMEOUT, "the managers did not elect a leader");
      } catch (IOException e) {
        LOG.debug(
            "the swarm manager on this node is not ready for API requests yet: {}", e.getMessage());
      }
    }
  }

  void awaitKeysStored(long clusterVersion) throws IOException {
    Optional<Manager> own = running();
    if (own.isPresent()) {
      Waits.await(
          own.get().keysStored(clusterVersion),
          KEYS_STORED_TIMEOUT,
          "this manager did not save its keys with the new autolock setting or unlock key");
    }
  }

  @Override
  public void reconcile() {
    componentSupervisor.reconcile();
  }

  @Override
  public boolean awaitsRole() {
    return componentSupervisor.awaitsDecision();
  }

  @Override
  public Optional<LogLineage> lineage() {
    return running().flatMap(Manager::lineage);
  }

  @Override
  public boolean isReady() {
    return running().filter(Manager::isReady).isPresent();
  }

  @Override
  public String problem() {
    String problem = certificate.problem();
    return problem.isEmpty() ? componentSupervisor.problem() : problem;
  }

  @Override
  public Optional<AgentLink> linkIfLeader() {
    return running().filter(Manager::leads).map(own -> own.link(nodeId()));
  }

  @Override
  public Optional<ManagedChannel> openChannelIfFollower() {
    return running()
        .filter(own -> own.otherLeader().isPresent() && !isBeingDemoted(own))
        .map(Manager::openLocalChannel);
  }

  private boolean isBeingDemoted(Manager own) {
    Node self = own.requests().snapshot().nodes().get(nodeId());
    return self != null && self.spec().getDesiredRole() != NodeRole.MANAGER;
  }

  @Override
  public CompletionStage<?> settled() {
    Optional<Manager> own = running();
    if (own.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    NodeId id = nodeId();
    return own.get().ready().thenCombine(own.get().when(now -> isReady(now, id)), (_, now) -> now);
  }

  @Override
  public CompletionStage<?> replacementsStarted() {
    Optional<Manager> own = running();
    if (own.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    NodeId id = nodeId();
    return own.get().when(now -> !hasStartingReplacement(now, id));
  }

  private static boolean hasStartingReplacement(Snapshot now, NodeId id) {
    return now.tasksOnInOrder(id)
        .flatMap(task -> now.tasksIn(task.serviceId(), task.slot()).stream())
        .filter(task -> task.occupiesNode() && !task.node().equals(id))
        .anyMatch(task -> task.state().isBefore(TaskState.RUNNING));
  }

  private static boolean isReady(Snapshot now, NodeId id) {
    Node self = now.nodes().get(id);
    return self != null
        && self.status().state() == Node.State.READY
        && self.description().hasPlatform();
  }

  @Override
  public void awaitRaftMembership(Duration timeout) throws IOException {
    Waits.await(
        running().orElseThrow(() -> new IOException(problem())).entered(),
        timeout,
        "the managers did not record this node's new advertise address");
  }

  @Override
  public String leaveWarning() {
    return ManagerLeaveWarning.of(channel().flatMap(ManagerCount::ask));
  }

  @Override
  public void leaveRaftGroup() {
    running().ifPresent(own -> ManagerSelfDemoter.demote(own, nodeId().value()));
  }

  @Override
  public void close() {
    certificate.close();
    componentSupervisor.close();
    reserve.close();
    synchronized (this) {
      reserveTimer.cancel();
    }
  }

  private final class ManagerComponent implements ComponentSupervisor.Component<Manager> {
    @Override
    public boolean isWanted() {
      return node.hasManagerCertificate();
    }

    @Override
    public Manager start(boolean again) throws IOException {
      ManagerOptions options = again ? options().comingBack() : options();
      try {
        Manager started = startManager(options);
        LOG.info("this node is now a manager");
        return started;
      } catch (ReplacedLogException _) {
        discardLog();
        return start(false);
      } catch (IOException e) {
        if (e instanceof ManagerJoin.RefusedException) {
          node.renewCertificate().run(); // the certificate may predate a demotion
        }
        throw new IOException("cannot start this node's manager: " + e.getMessage(), e);
      }
    }

    @Override
    public CompletionStage<Void> ended(Manager running) {
      return running
          .ended()
          .exceptionally(failure -> {
            Throwable why = failure.getCause() == null ? failure : failure.getCause();
            throw new IllegalStateException("the manager stopped: " + why.getMessage(), why);
          });
    }

    @Override
    public void stop(Manager running) {
      catchUp = Optional.empty(); // releases the state of a demoted manager
      running.close();
    }

    @Override
    public void clear() throws IOException {
      discardLog();
      LOG.info("this node is now a worker");
    }

    private void discardLog() throws IOException {
      reserve.release(); // waits for a fill, whose files would keep the directory
      node.files().deleteManager();
      lastLog = Optional.empty();
    }

    @Override
    public void dismissed() {
      node.renewCertificate().run();
      // The renewal needs a leader, whose election can need this manager if its removal is
      // unfinished.
      node.loop().schedule(RESTART_AFTER_REMOVAL, componentSupervisor::reconcile);
    }

    @Override
    public void changed() {
      node.reconnectAgent().run();
    }

    @Override
    public void failed(String why, Duration pause) {
      LOG.error("{}; retrying in {} s", JavaWording.of(why), pause.toSeconds());
    }
  }
}
