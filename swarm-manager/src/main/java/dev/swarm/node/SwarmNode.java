package dev.swarm.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.backup.BackupReport;
import dev.swarm.core.backup.DrillRestore;
import dev.swarm.core.bootstrap.Copies;
import dev.swarm.core.constraint.ApplicationVersion;
import dev.swarm.core.health.Advice;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.pki.UnlockKeyText;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Reason;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.Manager;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.node.adopt.Adoption;
import dev.swarm.node.adopt.AdoptionWorkflow;
import dev.swarm.node.bootstrap.AutomaticSwarmBootstrapper;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.node.client.ApplicationCopy;
import dev.swarm.node.client.FencedReconciler;
import dev.swarm.node.client.ReconcileLoop;
import dev.swarm.node.client.Reconciler;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.node.client.SwarmObjects;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.Problem;
import dev.swarm.v1.RecoveryKeys;
import dev.swarm.worker.api.AttachmentRequest;
import dev.swarm.worker.api.ContainerAttachment;
import dev.swarm.worker.api.EngineFactory;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.InvalidUnlockKeyException;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.lifecycle.AddressDefaults;
import dev.swarm.worker.lifecycle.GrpcFailures;
import dev.swarm.worker.lifecycle.Membership;
import dev.swarm.worker.lifecycle.NodeConfig;
import dev.swarm.worker.lifecycle.NodeLifecycle;
import dev.swarm.worker.lifecycle.Waits;
import dev.swarm.worker.runtime.DockerRuntime;
import dev.swarm.worker.runtime.EngineHost;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.GetUnlockKeyRequest;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A node of a swarm, as a worker or a manager. The node resumes from its directory, renews its
 * certificate, and starts or stops its manager after a promotion or a demotion.
 *
 * <pre>{@code
 * try (SwarmNode node = SwarmNode.builder(directory).engine(engine).start()) {
 *   if (node.phase() == NodePhase.INACTIVE) {
 *     node.init("10.0.0.1:2377");
 *   }
 *   node.client().services().create(container("web", "nginx").replicas(3));
 * }
 * }</pre>
 *
 * <p>All methods are thread-safe, and report failures as {@link SwarmException}s unless they
 * declare {@link IOException}. Only one operation that changes the membership runs at a time; a
 * concurrent one fails with an {@link UnavailableException} or a {@link NodeStateException}, except
 * that {@link #leave} cancels a pending join. Several nodes can run in one JVM, each with its own
 * directory and port.
 */
@PublicApi
public final class SwarmNode implements AutoCloseable {
  private static final int CALL_SECONDS_MAX = 5;
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

  private final NodeLifecycle lifecycle;
  private final NodeReadiness readiness;
  private final ClusterInitializer initializer;
  private final BackupCodec backupCodec;
  private final RepositoryStateReader repositories;
  private final AdoptionWorkflow adoption;
  private final SwarmClient client;
  private final RoleListeners roleListeners;
  private final Optional<Bootstrap> bootstrap;
  private final Path dataDir;
  private final List<Supplier<Workload>> workloads;
  private final NodeReconcilers reconcilers = new NodeReconcilers(this);
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private volatile Optional<AutomaticSwarmBootstrapper> bootstrapper = Optional.empty();

  private SwarmNode(Builder builder) throws IOException {
    bootstrap = builder.bootstrap;
    dataDir = builder.dataDir;
    workloads = List.copyOf(builder.workloads);
    long version = builder.config.version();
    roleListeners = new RoleListeners(this, version != ApplicationVersion.NONE);
    List<Supplier<List<NodeCondition>>> conditions =
        List.of(builder.conditions, reconcilers::conditions, roleListeners::conditions);
    builder.config.setConditions(
        () -> conditions.stream().flatMap(each -> each.get().stream()).toList());
    Clock clock = new SystemClock();
    SecureRandom random = new SecureRandom();
    var settings =
        new LocalManagerRunner.Settings(
            builder.measures, builder.certificateValidity, clock, random);
    lifecycle = new NodeLifecycle(builder.config, settings.factory(UnaryOperator.identity()));
    readiness = new NodeReadiness(lifecycle, bootstrap.isPresent(), () -> bootstrapper);
    Supplier<Channel> channel = this::clientChannel;
    client =
        SwarmClient.of(
                version == ApplicationVersion.NONE
                    ? channel
                    : new ApplicationCopy(version, channel))
            .withMeasures(builder.measures);
    backupCodec = new BackupCodec(clock, random);
    EngineHost engine = EngineHost.of(builder.docker, NodeThreads::start);
    repositories =
        new RepositoryStateReader(engine.socket(), dataDir.resolve("restoring"), clock, random);
    initializer = new ClusterInitializer(lifecycle, settings, backupCodec, clock, random);
    var host =
        new AdoptionWorkflow.Host(
            builder.dataDir,
            lifecycle,
            this::manager,
            initializer::adopt,
            engine,
            List.copyOf(builder.engines),
            builder.adoptionCheckpoint);
    adoption = new AdoptionWorkflow(host, clock, random, NodeThreads.factory("swarm-adopt"));
  }

  /**
   * Returns a builder for a node.
   *
   * @param dataDir holds the node's certificate, task records and Raft log, like the daemon's
   *     {@code --data-dir}; created if missing
   */
  public static Builder builder(Path dataDir) {
    Arguments.notNull("dataDir", dataDir);
    return new Builder(dataDir);
  }

  /**
   * Reconnects a node created by {@link Builder#open} to the swarm recorded in its data directory.
   * If that fails, {@link #status} reports the reason.
   */
  public void resume() throws IOException {
    var declarer = new WorkloadDeclarer(this, workloads.stream().map(Supplier::get).toList());
    adoption.recover();
    lifecycle.resume();
    if (!workloads.isEmpty()) {
      var _ = roleListeners.add(declarer, true);
    }
    if (bootstrap.isPresent()) {
      SecureRandom random = new SecureRandom();
      bootstrapper =
          Optional.of(
              AutomaticSwarmBootstrapper.start(
                  bootstrap.get(),
                  dataDir.resolve("bootstrap"),
                  new RandomIds(random).next(),
                  new SwarmNodeBootstrapAdapter(
                      this,
                      lifecycle,
                      lifecycle.defaults().advertise(),
                      bootstrap.get().isEmbedded()),
                  NodeThreads.executor("swarm-bootstrap"),
                  Thread::sleep,
                  random));
      if (bootstrap.get().isEmbedded()) {
        // A manager's threads keep the JVM alive, and a copy cannot know which role it will get.
        Thread.ofPlatform().daemon(false).name("swarm-keep-alive").start(stopped::join);
      }
    }
  }

  /**
   * Waits until this node is a manager that knows a leader, as after a {@linkplain
   * Builder#bootstrap bootstrap}.
   *
   * @return the {@link #client}
   * @throws UnavailableException after the timeout; a bootstrap continues in the background
   */
  public SwarmClient awaitManager(Duration timeout) {
    Arguments.notNull("timeout", timeout);
    readiness.awaitManager(timeout);
    return client();
  }

  /**
   * Whether it is now safe to replace the next copy of the application, for a readiness probe. Does
   * not block or throw.
   *
   * <p>A worker is ready while it has a session. A manager must also vote, know a leader and have
   * caught up with it, and the node that it replaces must no longer count for the quorum. A listed
   * {@linkplain Builder#bootstrap peer} must be such a manager, unless it was demoted. Readiness
   * does not depend on tasks.
   */
  public boolean isReady() {
    return readiness.obstacle().isEmpty();
  }

  /** Returns the reason while this node {@linkplain #isReady is not ready}. Does not block. */
  @PublicApi.Excluded
  public Optional<String> whyNotReady() {
    return readiness.obstacle();
  }

  /**
   * Waits until this node {@linkplain #isReady is ready}.
   *
   * @throws UnavailableException after the timeout, with the reason; a bootstrap continues in the
   *     background
   * @throws NodeStateException if the node is closed
   */
  public void awaitReady(Duration timeout) {
    Arguments.notNull("timeout", timeout);
    readiness.awaitReady(timeout);
  }

  /** Returns what this node does now. Does not block or throw. */
  public LocalRole role() {
    LocalNodeStatus now = status();
    if (now.controlAvailable()) {
      return manager().filter(Manager::leads).isPresent() ? LocalRole.LEADER : LocalRole.MANAGER;
    }
    return !now.manager() && now.state() == LocalNodeStatus.State.ACTIVE
        ? LocalRole.WORKER
        : LocalRole.NONE;
  }

  /** Whether this node's {@link #client} can be used. Does not block or throw. */
  public boolean isManager() {
    return role().isManager();
  }

  /**
   * Calls the listener on a thread of its own with the present role, and after each change until
   * the node is closed. A role that lasts under 0.1 s, or while the listener runs, may be skipped.
   * On a node with a {@linkplain Builder#version version}, a call that throws is repeated every 5
   * s, and is a health problem.
   */
  public Cancellable onRoleChange(Consumer<LocalRole> listener) {
    Arguments.notNull("listener", listener);
    return roleListeners.add(listener);
  }

  /**
   * Runs a reconciler while this node leads, until the loop or the node is closed. Start it on
   * every copy of the application.
   *
   * @param objects from this node's {@link #client}, such as {@code client().services()}
   * @param labels selects objects, as in {@link SwarmObjects#list(Map)}
   */
  public <T extends Message> ReconcileLoop reconcile(
      SwarmObjects<T> objects, Map<String, String> labels, Reconciler<T> reconciler) {
    Arguments.notNull("objects", objects, "labels", labels, "reconciler", reconciler);
    return reconcile(objects, labels, (key, cache, token) -> reconciler.reconcile(key, cache));
  }

  /** Like {@link #reconcile(SwarmObjects, Map, Reconciler)}, with a fencing token for each call. */
  public <T extends Message> ReconcileLoop reconcile(
      SwarmObjects<T> objects, Map<String, String> labels, FencedReconciler<T> reconciler) {
    Arguments.notNull("objects", objects, "labels", labels, "reconciler", reconciler);
    return reconcilers.start(objects, labels, reconciler);
  }

  /** Creates a swarm with the default options; see {@link #init(InitRequest)}. */
  public String init(String advertiseAddr) {
    Arguments.notNull("advertiseAddr", advertiseAddr);
    return init(InitRequest.of(advertiseAddr));
  }

  /**
   * Creates a swarm with this node as its first manager, and returns when the manager is ready.
   *
   * @return the node's ID
   * @throws InvalidRequestException if an address or a setting is invalid
   * @throws NodeStateException if the node is already in a swarm, unless it is a manager and the
   *     request forces a new cluster
   */
  public String init(InitRequest request) {
    Arguments.notNull("request", request);
    return initializer.init(request);
  }

  /**
   * The node's ID.
   *
   * @throws NodeStateException if the node is not a member of a swarm
   */
  public String id() {
    return lifecycle.id();
  }

  /** The node's membership state, such as inactive (in no swarm) or locked. */
  public NodePhase phase() {
    return lifecycle.phase();
  }

  /** The node's role, address, known managers and error, if any. Does not block. */
  public LocalNodeStatus status() {
    return readiness.status();
  }

  /** Joins a swarm with the default options; see {@link #join(JoinRequest)}. */
  public void join(String token, String... managers) {
    Arguments.notNull("token", token, "managers", managers);
    join(JoinRequest.of(token, managers));
  }

  /** Joins a swarm with a timeout of 60 seconds; see {@link #join(JoinRequest, Duration)}. */
  public void join(JoinRequest request) {
    Arguments.notNull("request", request);
    join(request, NodeLifecycle.JOIN_TIMEOUT);
  }

  /**
   * Joins a swarm, and returns when the node has registered with the managers.
   *
   * @throws InvalidRequestException if the token or an address is invalid
   * @throws NodeStateException if the node is already in a swarm
   * @throws UnavailableException after the timeout; the node then keeps trying in the background,
   *     even after a restart, until {@link #leave} is called
   */
  public void join(JoinRequest request, Duration timeout) {
    Arguments.notNull("request", request, "timeout", timeout);
    lifecycle.join(request, timeout);
  }

  /**
   * Reconnects the node to its own swarm, after a restore or after its certificate has expired.
   *
   * @param token a token from {@code swarm node readmit}; a worker with a valid certificate may
   *     pass an empty string
   */
  public void rejoin(List<String> managers, String token) {
    Arguments.notNull("managers", managers, "token", token);
    lifecycle.rejoin(managers, token);
  }

  /**
   * Removes the node's tasks and deletes its swarm state. The node can then join another swarm.
   *
   * @param force required on a manager, and on a node that is locked or in an error state
   */
  public void leave(boolean force) {
    adoption.beforeLeave();
    lifecycle.leave(force);
  }

  /**
   * Resumes a node that is {@link NodePhase#LOCKED}.
   *
   * @param key the cluster's unlock key, {@code SWMKEY-1-…}
   * @throws InvalidUnlockKeyException if the key does not decrypt the node's keys
   */
  public void unlock(String key) {
    Arguments.notNull("key", key);
    lifecycle.unlock(key);
  }

  /**
   * A client for the cluster's objects, which works through this node's manager and across leader
   * changes. Its calls throw {@link NodeStateException} while this node is not a manager.
   */
  public SwarmClient client() {
    return client;
  }

  /**
   * Returns a channel to the leader. Throws UNAVAILABLE while this node's manager restarts, so that
   * the client retries.
   */
  private Channel clientChannel() {
    Membership member =
        lifecycle.membership().filter(Membership::isManager).orElseThrow(lifecycle::notManager);
    return LocalManagerRunner.of(member)
        .channel()
        .orElseThrow(
            () -> Status.UNAVAILABLE.withDescription(status().whyNoManager()).asRuntimeException());
  }

  /**
   * Changes the node's advertise address, and waits for the managers to record it. After 20 seconds
   * without confirmation, a manager throws {@link UnavailableException} and a worker returns; both
   * keep trying.
   *
   * @param listen the manager's new listen address; empty to keep the current one
   */
  public void changeAddress(String advertise, String listen) {
    Arguments.notNull("advertise", advertise, "listen", listen);
    lifecycle.changeAddress(advertise, listen);
  }

  /** Replaces the builder's listen and advertise addresses, for a later init, restore or join. */
  public void setDefaultAddresses(String listen, String advertise) {
    Arguments.notNull("listen", listen, "advertise", advertise);
    lifecycle.setDefaults(new AddressDefaults(listen, advertise));
  }

  /** Creates a backup with a new key; see {@link #backup(String)}. */
  public Backup backup() {
    return backup("");
  }

  /**
   * Creates a backup that contains every acknowledged change. Requires a manager and a leader.
   *
   * @param key the key of an earlier backup, or empty for a new key
   */
  public Backup backup(String key) {
    Arguments.notNull("key", key);
    try {
      return backupCodec.create(
          Waits.await(
              requireManager().upToDate(), READ_TIMEOUT, "cannot read the latest swarm state"),
          key,
          requireManager().localChannel());
    } catch (IOException e) {
      throw new UnavailableException(
          "cannot create a backup without a leader, because only the leader has the latest state"
              + " (run 'swarm health' for advice): "
              + Reason.of(e),
          e);
    }
  }

  /** Restores a swarm with the default options; see {@link #restore(RestoreRequest)}. */
  public String restore(InputStream backup, String key, String advertiseAddr) {
    Arguments.notNull("backup", backup, "key", key, "advertiseAddr", advertiseAddr);
    return restore(new RestoreRequest("", advertiseAddr, "", key, backup));
  }

  /**
   * Restores a swarm from a backup, with this node as its only manager.
   *
   * @return the node's ID
   * @throws InvalidRequestException if the key is wrong or the backup is damaged
   * @throws NodeStateException if the node is already in a swarm
   */
  public String restore(RestoreRequest request) {
    Arguments.notNull("request", request);
    return initializer.restore(request);
  }

  /**
   * Restores the state of the last backup in a repository, with this node as the only manager. Then
   * call {@code client().backups().continueRestore}, and join the other nodes. A repetition changes
   * nothing.
   *
   * @param recoveryFile the text of the recovery file. If the repository has several histories, add
   *     the line {@code history: "ID"} with one of the IDs in the exception's message.
   * @return the node's ID
   * @throws InvalidRequestException if the file is damaged, the repository cannot be read, or a
   *     history must be chosen
   * @throws NodeStateException if the node is already in a swarm
   */
  public String restoreFrom(String recoveryFile, String advertiseAddr) {
    return restoreFrom(recoveryFile, Instant.MAX, "", advertiseAddr, "");
  }

  /**
   * Like {@link #restoreFrom(String, String)}, for the last backup up to {@code at}. The addresses
   * are as in {@link InitRequest}.
   */
  public String restoreFrom(
      String recoveryFile,
      Instant at,
      String listenAddr,
      String advertiseAddr,
      String dataPathAddr) {
    return restoreState(recoveryFile, at, listenAddr, advertiseAddr, dataPathAddr, false);
  }

  /**
   * Like {@link #restoreFrom(String, Instant, String, String, String)}, for practice while the
   * original swarm runs. The restored swarm has no alert receivers, starts no scheduled runs,
   * orders no certificates and takes no backups. Its tasks cannot connect to other machines, unless
   * the request that continues the restore allows that.
   */
  public String restoreDrill(
      String recoveryFile,
      Instant at,
      String listenAddr,
      String advertiseAddr,
      String dataPathAddr) {
    return restoreState(recoveryFile, at, listenAddr, advertiseAddr, dataPathAddr, true);
  }

  private String restoreState(
      String recoveryFile,
      Instant at,
      String listenAddr,
      String advertiseAddr,
      String dataPathAddr,
      boolean drill) {
    Arguments.notNull(
        "recoveryFile",
        recoveryFile,
        "at",
        at,
        "listenAddr",
        listenAddr,
        "advertiseAddr",
        advertiseAddr,
        "dataPathAddr",
        dataPathAddr);
    RecoveryKeys keys = RepositoryStateReader.keys(recoveryFile);
    localManager().ifPresent(LocalManagerRunner::awaitFirstLeader);
    if (manager()
        .filter(running -> repositories.isRepetition(running.requests().snapshot(), keys, at))
        .isPresent()) {
      Optional<String> mismatch =
          DrillRestore.mismatch(requireManager().requests().snapshot(), drill);
      if (mismatch.isPresent()) {
        throw new InvalidRequestException("cannot restore the swarm: " + mismatch.get());
      }
      return status().nodeId();
    }
    BackupCodec.Source saved = () -> repositories.read(keys, at);
    return initializer.restore(
        listenAddr,
        advertiseAddr,
        dataPathAddr,
        () -> backupCodec.open(drill ? () -> DrillRestore.prepare(saved.read()) : saved));
  }

  /**
   * Lists the backups in a recovery file's repository. Requires a Docker Engine, but no swarm.
   *
   * @param at omits later backups; {@link Instant#MAX} for all
   * @param volume if not empty, the result has all its backups instead of each volume's last one
   * @throws InvalidRequestException if the file is damaged, or the repository cannot be read
   */
  public BackupStatus listBackups(String recoveryFile, Instant at, String volume) {
    Arguments.notNull("recoveryFile", recoveryFile, "at", at, "volume", volume);
    return repositories.list(recoveryFile, at, volume);
  }

  /** The backups in the swarm's repository. Requires a running manager, but no leader. */
  public BackupStatus backupStatus() {
    return BackupReport.status(requireManager().requests().snapshot(), "");
  }

  /** Takes over this machine's node in a Docker swarm, or reverts or finishes that. */
  public Adoption adoption() {
    return adoption;
  }

  /**
   * The key that unlocks managers after a restart; empty if autolock is off. Requires a manager.
   */
  public String unlockKey() {
    try {
      ByteString key =
          CAGrpc.newBlockingStub(channel())
              .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
              .getUnlockKey(GetUnlockKeyRequest.getDefaultInstance())
              .getUnlockKey();
      return key.isEmpty() ? "" : UnlockKeyText.of(key.toByteArray());
    } catch (StatusRuntimeException e) {
      throw GrpcFailures.translate(e);
    }
  }

  /**
   * Replaces the unlock key, and returns the new one once this manager's files use it. A manager
   * that is offline still needs the previous key.
   *
   * @throws InvalidRequestException if autolock is off
   */
  public String rotateUnlockKey() {
    awaitKeysStored(client().rotateUnlockKey().getMeta().getVersion().getIndex());
    return unlockKey();
  }

  /**
   * Waits until this manager has rewritten its key files after an autolock change. Returns
   * immediately on a worker.
   *
   * @param clusterVersion the version of the cluster object that contains the change
   */
  public void awaitKeysStored(long clusterVersion) {
    Optional<LocalManagerRunner> local = localManager();
    try {
      if (local.isPresent()) {
        local.get().awaitKeysStored(clusterVersion);
      }
    } catch (IOException e) {
      throw new SwarmException(
          "the swarm was updated, but %s. The manager keeps retrying: keep the previous unlock key, and run 'swarm unlock-key' to show the current key"
              .formatted(e.getMessage()),
          e);
    }
  }

  /**
   * Returns {@link #status}, after waiting up to 3 seconds for a newly started manager to learn who
   * leads.
   */
  public LocalNodeStatus awaitManagerStatus() {
    localManager().ifPresent(LocalManagerRunner::awaitFirstLeader);
    return status();
  }

  /** The health of the cluster. Requires a running manager, but no leader. */
  public HealthReport health() {
    return diagnose().report();
  }

  /** The advice of {@code swarm health}. Requires a running manager, but no leader. */
  public List<Problem> advice() {
    return Advice.of(requireManager().requests().snapshot());
  }

  /** Like {@link #health}, with each problem's kind, object, severity, start time and remedy. */
  public Diagnosis diagnose() {
    try {
      return Waits.await(
          requireManager().diagnose(),
          READ_TIMEOUT,
          "the manager did not report the swarm's health");
    } catch (IOException e) {
      throw new UnavailableException(Reason.of(e), e);
    }
  }

  /**
   * Warnings about this node's overlay networks, damaged Raft entries that it discarded, an
   * unfinished adoption, bootstrap peers in another swarm, and the files of a former swarm.
   */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(lifecycle.networkWarnings());
    try {
      Manager.dropped(lifecycle.directory().manager()).ifPresent(warnings::add);
    } catch (IOException e) {
      warnings.add(
          "cannot check whether this manager discarded damaged Raft log entries: " + Reason.of(e));
    }
    adoption.reminder().ifPresent(warnings::add);
    bootstrapper.flatMap(AutomaticSwarmBootstrapper::warning).ifPresent(warnings::add);
    Path quarantined = lifecycle.directory().quarantined();
    if (Files.isDirectory(quarantined)) {
      warnings.add(
          "the files of a swarm that this node has given up are in %s: delete that directory when you no longer need them; embedded copies can also return to a swarm that had started"
              .formatted(quarantined));
    }
    return warnings;
  }

  /**
   * A channel to the leader's gRPC services through the local manager. The channel is valid until
   * that manager stops, so request it again for each call.
   *
   * @throws NodeStateException if no manager runs on this node
   */
  public Channel channel() {
    return localManager().flatMap(LocalManagerRunner::channel).orElseThrow(lifecycle::notManager);
  }

  /** The manager that currently runs on this node, for metrics. The caller must not close it. */
  public Optional<Manager> manager() {
    return localManager().flatMap(LocalManagerRunner::running);
  }

  /** The cluster's ID, if the node is a member. */
  public Optional<String> clusterId() {
    return lifecycle.membership().map(member -> member.identity().clusterId());
  }

  /**
   * Allocates an attachment to a swarm network for a standalone container on this node.
   *
   * @return empty if the node is not in a swarm, has no Docker Engine, or finds no such network
   */
  public Optional<ContainerAttachment> attachContainer(AttachmentRequest request) {
    Arguments.notNull("request", request);
    return lifecycle.membership().flatMap(member -> member.attachments().attach(request));
  }

  /**
   * Releases a network attachment from {@link #attachContainer} that no container uses. An unused
   * attachment also expires by itself.
   */
  public void releaseAttachment(ContainerAttachment attachment) {
    Arguments.notNull("attachment", attachment);
    lifecycle.membership().ifPresent(member -> member.attachments().release(attachment));
  }

  /**
   * A channel to the leader with this node's identity: through the local manager, or else over the
   * agent's connection. Request it again for each call.
   */
  @PublicApi.Excluded
  public Optional<Channel> nodeChannel() {
    return localManager()
        .flatMap(LocalManagerRunner::channel)
        .or(() -> lifecycle.membership().flatMap(Membership::agentChannel));
  }

  private Optional<LocalManagerRunner> localManager() {
    return lifecycle.membership().map(LocalManagerRunner::of);
  }

  private Manager requireManager() {
    return manager().orElseThrow(lifecycle::notManager);
  }

  /**
   * Stops the node and releases its data directory. The node stays a member of its swarm and its
   * tasks keep running, so a later node on the same directory resumes them.
   */
  @Override
  public void close() {
    stop(lifecycle::close);
  }

  /**
   * Stops the node before the application exits. Like {@link #close}, this hands over any
   * leadership. It then interrupts the tasks of each {@code SimpleEngine}, waits up to 10 s for
   * them, and has the remaining managers replace them immediately. Other engines' tasks keep
   * running.
   */
  public void shutdown() {
    stop(lifecycle::shutdown);
  }

  private void stop(Runnable stopLifecycle) {
    try {
      reconcilers.close();
      bootstrapper.ifPresent(AutomaticSwarmBootstrapper::close);
      adoption.close();
      stopLifecycle.run();
    } finally {
      stopped.complete(null);
    }
  }

  /** Collects the options of a {@link SwarmNode}. */
  public static final class Builder {
    private final Path dataDir;
    private final NodeConfig config;
    private final List<Engine> engines = new ArrayList<>();
    private final List<Supplier<Workload>> workloads = new ArrayList<>();
    private DockerRuntime docker = DockerRuntime.withoutEngine().build();
    private Consumer<String> adoptionCheckpoint = _ -> {};
    private Optional<Bootstrap> bootstrap = Optional.empty();
    private Measures measures = Measures.NONE;
    private Supplier<List<NodeCondition>> conditions = List::of;
    private Optional<Validity> certificateValidity = Optional.empty();

    private Builder(Path dataDir) {
      this.dataDir = dataDir.toAbsolutePath();
      config = new NodeConfig(dataDir);
    }

    /**
     * Adds an engine that runs tasks. Each task goes to the first engine that supports its runtime.
     * The node does not close the engine. A node without engines gets no tasks.
     */
    public Builder engine(Engine engine) {
      Arguments.notNull("engine", engine);
      config.addEngine(engine);
      engines.add(engine);
      return this;
    }

    /**
     * Adds an engine that the node opens when it enters a swarm, and closes when it leaves or
     * stops.
     */
    public Builder engineFactory(EngineFactory factory) {
      Arguments.notNull("factory", factory);
      config.addEngineFactory(factory);
      return this;
    }

    /**
     * Lets the node run a workload's tasks, and declare its service as soon as the node is a
     * manager. The tasks stop when the node is closed.
     */
    public Builder workload(Workload workload) {
      Arguments.notNull("workload", workload);
      return deferredWorkload(() -> workload);
    }

    /** Like {@link #workload}, for one that is first needed in {@link SwarmNode#resume}. */
    @PublicApi.Excluded
    public Builder deferredWorkload(Supplier<Workload> workload) {
      Arguments.notNull("workload", workload);
      config.addEngineFactory((nodeId, directory) -> workload.get().newEngine());
      workloads.add(workload);
      return this;
    }

    /** Runs container tasks on Docker Engine, which takes precedence over other engines. */
    public Builder docker(DockerRuntime runtime) {
      Arguments.notNull("runtime", runtime);
      config.setDocker(runtime);
      docker = runtime;
      return this;
    }

    /**
     * Makes the node form or join a swarm with its peers in the background; see {@link
     * #awaitManager}. Such a node keeps the JVM alive until it is closed.
     */
    public Builder bootstrap(Bootstrap settings) {
      Arguments.notNull("settings", settings);
      bootstrap = Optional.of(settings);
      config.setPlugins(settings.isEmbedded() ? List.of(Copies.PLUGIN) : List.of());
      return this;
    }

    /**
     * Sets the default advertise address. Without one, the node chooses an address. If it has
     * changed since the last start, a member of a swarm moves to it, as with {@link
     * #changeAddress}.
     */
    public Builder advertise(String address) {
      Arguments.notNull("address", address);
      config.setAdvertise(address);
      return this;
    }

    /** Sets whether managers may run commands in this node's tasks. The default is true. */
    public Builder exec(boolean enabled) {
      config.setExec(enabled);
      return this;
    }

    /** The node's host name in the cluster. The default is the name of the machine. */
    public Builder hostname(String name) {
      Arguments.notNull("name", name);
      config.setHostname(name);
      return this;
    }

    /**
     * The version of this copy of the application, such as its build number; at least 1. The
     * services that it {@linkplain dev.swarm.node.client.Services#apply declares} change once all
     * live copies have this version, and it gets no task that a higher version declared.
     */
    public Builder version(long version) {
      config.setVersion(version);
      return this;
    }

    /**
     * Where the node listens while it is a manager. The default is {@code 0.0.0.0:2377}. A change
     * applies to a member of a swarm too, like one of {@link #advertise}.
     */
    public Builder listen(String address) {
      Arguments.notNull("address", address);
      config.setListen(address);
      return this;
    }

    /** Makes a member ignore changed addresses, which are only defaults in Docker's daemon. */
    @PublicApi.Excluded
    public Builder keepAddresses() {
      config.keepAddresses();
      return this;
    }

    /**
     * Sets the receiver of the metrics of the manager, reconcilers and watches. By default, none
     * are collected.
     */
    public Builder measures(Measures receiver) {
      Arguments.notNull("receiver", receiver);
      measures = receiver;
      return this;
    }

    /** Adds problems that the node reports about itself. Polled every 20 s; must not block. */
    @PublicApi.Excluded
    public Builder conditions(Supplier<List<NodeCondition>> conditions) {
      Arguments.notNull("conditions", conditions);
      this.conditions = conditions;
      return this;
    }

    /** Overrides the cluster's certificate lifetime for the certificates that this node issues. */
    public Builder certificateValidity(Validity validity) {
      Arguments.notNull("validity", validity);
      certificateValidity = Optional.of(validity);
      return this;
    }

    /** Sets the receiver of an adoption's durable steps, for crash tests. */
    Builder adoptionCheckpoint(Consumer<String> receiver) {
      adoptionCheckpoint = receiver;
      return this;
    }

    /**
     * Starts the node, which reconnects to the swarm recorded in its data directory, if any.
     *
     * @throws IOException if the directory cannot be read, or another node uses it
     * @throws InvalidRequestException if another open node uses one of the engines
     */
    public SwarmNode start() throws IOException {
      SwarmNode node = open();
      try {
        node.resume();
      } catch (IOException | RuntimeException | LinkageError e) {
        node.close();
        throw e;
      }
      return node;
    }

    /**
     * Locks the data directory, but starts neither the manager nor tasks until {@link #resume} is
     * called. The caller can prepare other resources in between.
     */
    public SwarmNode open() throws IOException {
      return new SwarmNode(this);
    }
  }
}
