package dev.swarm.node;

import com.google.protobuf.Message;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.orchestration.bootstrap.Copies;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.report.health.Advice;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.host.wording.JavaReports;
import dev.swarm.host.wording.JavaWording;
import dev.swarm.manager.Manager;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.node.adopt.Adoption;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.node.client.FencedReconciler;
import dev.swarm.node.client.ReconcileLoop;
import dev.swarm.node.client.Reconciler;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.node.client.SwarmObjects;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.Problem;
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
import dev.swarm.worker.lifecycle.NodeLifecycle;
import dev.swarm.worker.lifecycle.Waits;
import dev.swarm.worker.runtime.DockerRuntime;
import io.grpc.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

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
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

  private final NodeBackend backend;

  private SwarmNode(NodeSettings settings) throws IOException {
    backend = settings.local ? new LocalNode(this, settings) : new NodeComponents(this, settings);
  }

  /** Returns the parts that only a node with a directory has. */
  private NodeComponents parts() {
    if (backend instanceof NodeComponents stored) {
      return stored;
    }
    throw new NodeStateException(
        "a local node has no files or ports, and is the only node of its swarm: for this operation,"
            + " create the node with SwarmNode.builder, or without swarm.local");
  }

  /**
   * Returns a builder for a node.
   *
   * @param dataDir holds the node's certificate, task records and Raft log, like the daemon's
   *     {@code --data-dir}; created if missing
   */
  public static Builder builder(Path dataDir) {
    Arguments.notNull("dataDir", dataDir);
    return new Builder(new NodeSettings(dataDir));
  }

  /**
   * Returns a builder for a node for tests and development. The node is the only member of a swarm
   * in memory, and uses no files or ports. {@link Builder#start} returns when the tasks of its
   * workloads have started. They stop when the node is closed, and it keeps the JVM alive until
   * then.
   *
   * <p>Each local node runs every workload, so never use one in an application with several copies.
   * The node ignores its addresses, and its start rejects {@link Builder#bootstrap}, {@link
   * Builder#docker} and {@link Builder#engineFactory}. The operations on membership, keys and
   * backups throw {@link NodeStateException}.
   */
  public static Builder local() {
    return new Builder(NodeSettings.local());
  }

  /**
   * Reconnects a node created by {@link Builder#open} to the swarm recorded in its data directory.
   * If that fails, {@link #status} reports the reason.
   */
  public void resume() throws IOException {
    backend.resume();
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
    backend.awaitManager(timeout);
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
    return backend.whyNotReady().isEmpty();
  }

  /** Returns the reason while this node {@linkplain #isReady is not ready}. Does not block. */
  @PublicApi.Excluded
  public Optional<String> whyNotReady() {
    return backend.whyNotReady().map(JavaWording::of);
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
    backend.awaitReady(timeout);
  }

  /** Returns what this node does now. Does not block or throw. */
  public LocalRole role() {
    return backend.role();
  }

  /** Whether this node's {@link #client} can be used. Does not block or throw. */
  public boolean isManager() {
    return role().isManager();
  }

  /**
   * Calls the listener on a thread of its own with the present role, and after each change until
   * the node is closed. A role that lasts under 0.1 s, or while the listener runs, may be skipped.
   * A manager's error can take 1 s to be reported. On a node with a {@linkplain Builder#version
   * version}, a call that throws is repeated every 5 s, and is a health problem.
   */
  public Cancellable onRoleChange(Consumer<LocalRole> listener) {
    Arguments.notNull("listener", listener);
    return backend.roleListeners.add(listener);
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
    return backend.reconcilers.start(objects, labels, reconciler);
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
    return parts().initializer.init(request);
  }

  /**
   * The node's ID.
   *
   * @throws NodeStateException if the node is not a member of a swarm
   */
  public String id() {
    return backend.id();
  }

  /** The node's membership state, such as inactive (in no swarm) or locked. */
  public NodePhase phase() {
    return backend.phase();
  }

  /** The node's role, address, known managers and error, if any. Does not block. */
  public LocalNodeStatus status() {
    return backend.status().inJavaWording();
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
    parts().lifecycle.join(request, timeout);
  }

  /**
   * Reconnects the node to its own swarm, after a restore or after its certificate has expired.
   *
   * @param token a token from {@code swarm node readmit}; a worker with a valid certificate may
   *     pass an empty string
   */
  public void rejoin(List<String> managers, String token) {
    Arguments.notNull("managers", managers, "token", token);
    parts().lifecycle.rejoin(managers, token);
  }

  /**
   * Removes the node's tasks and deletes its swarm state. The node can then join another swarm.
   *
   * @param force required on a manager, and on a node that is locked or in an error state
   */
  public void leave(boolean force) {
    parts().adoption.beforeLeave();
    parts().lifecycle.leave(force);
  }

  /**
   * Resumes a node that is {@link NodePhase#LOCKED}.
   *
   * @param key the cluster's unlock key, {@code SWMKEY-1-…}
   * @throws InvalidUnlockKeyException if the key does not decrypt the node's keys
   */
  public void unlock(String key) {
    Arguments.notNull("key", key);
    parts().lifecycle.unlock(key);
  }

  /**
   * A client for the cluster's objects, which works through this node's manager and across leader
   * changes. Its calls throw {@link NodeStateException} while this node is not a manager.
   */
  public SwarmClient client() {
    return backend.client;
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
    parts().lifecycle.changeAddress(advertise, listen);
  }

  /** Replaces the builder's listen and advertise addresses, for a later init, restore or join. */
  public void setDefaultAddresses(String listen, String advertise) {
    Arguments.notNull("listen", listen, "advertise", advertise);
    parts().lifecycle.setDefaults(new AddressDefaults(listen, advertise));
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
    return parts().backups.create(key);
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
    return parts().initializer.restore(request);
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
    return parts()
        .backups
        .restoreFrom(recoveryFile, at, listenAddr, advertiseAddr, dataPathAddr, drill);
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
    return parts().backups.list(recoveryFile, at, volume);
  }

  /** The backups in the swarm's repository. Requires a running manager, but no leader. */
  public BackupStatus backupStatus() {
    return parts().backups.status();
  }

  /** Takes over this machine's node in a Docker swarm, or reverts or finishes that. */
  public Adoption adoption() {
    return parts().adoption;
  }

  /**
   * The key that unlocks managers after a restart; empty if autolock is off. Requires a manager.
   */
  public String unlockKey() {
    return parts().unlockKeys.current();
  }

  /**
   * Replaces the unlock key, and returns the new one once this manager's files use it. A manager
   * that is offline still needs the previous key.
   *
   * @throws InvalidRequestException if autolock is off
   */
  public String rotateUnlockKey() {
    return parts().unlockKeys.rotate();
  }

  /**
   * Waits until this manager has rewritten its key files after an autolock change. Returns
   * immediately on a worker.
   *
   * @param clusterVersion the version of the cluster object that contains the change
   */
  public void awaitKeysStored(long clusterVersion) {
    parts().unlockKeys.awaitKeysStored(clusterVersion);
  }

  /**
   * Returns {@link #status}, after waiting up to 3 seconds for a newly started manager to learn who
   * leads.
   */
  public LocalNodeStatus awaitManagerStatus() {
    if (backend instanceof NodeComponents stored) {
      stored.manager.awaitFirstLeader();
    }
    return status();
  }

  /** The health of the cluster. Requires a running manager, but no leader. */
  public HealthReport health() {
    return diagnose().report();
  }

  /** The advice of {@code swarm health}. Requires a running manager, but no leader. */
  public List<Problem> advice() {
    return JavaReports.of(Advice.of(backend.requireManager().requests().snapshot()));
  }

  /** Like {@link #health}, with each problem's kind, object, severity, start time and remedy. */
  public Diagnosis diagnose() {
    return JavaReports.of(checkHealth().diagnosis());
  }

  /** Like {@link #diagnose}, with the facts that the check has gathered. */
  @PublicApi.Excluded
  public HealthCheckResult checkHealth() {
    try {
      return Waits.await(
          backend.requireManager().checkHealth(),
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
    return JavaWording.of(backend.warnings());
  }

  /**
   * The names of this node's tasks whose threads still run 10 s after their stop. Needs no manager,
   * and does not block.
   */
  public List<String> overdueTasks() {
    return backend.overdueTasks();
  }

  /**
   * A channel to the leader's gRPC services through the local manager. The channel is valid until
   * that manager stops, so request it again for each call.
   *
   * @throws NodeStateException if no manager runs on this node
   */
  public Channel channel() {
    return backend.channel();
  }

  /** The manager that currently runs on this node, for metrics. The caller must not close it. */
  public Optional<Manager> manager() {
    return backend.manager();
  }

  /** The cluster's ID, if the node is a member. */
  public Optional<String> clusterId() {
    return backend.clusterId();
  }

  /**
   * Allocates an attachment to a swarm network for a standalone container on this node.
   *
   * @return empty if the node is not in a swarm, has no Docker Engine, or finds no such network
   */
  public Optional<ContainerAttachment> attachContainer(AttachmentRequest request) {
    Arguments.notNull("request", request);
    return parts().lifecycle.membership().flatMap(member -> member.attachments().attach(request));
  }

  /**
   * Releases a network attachment from {@link #attachContainer} that no container uses. An unused
   * attachment also expires by itself.
   */
  public void releaseAttachment(ContainerAttachment attachment) {
    Arguments.notNull("attachment", attachment);
    parts().lifecycle.membership().ifPresent(member -> member.attachments().release(attachment));
  }

  /**
   * A channel to the leader with this node's identity: through the local manager, or else over the
   * agent's connection. Request it again for each call.
   */
  @PublicApi.Excluded
  public Optional<Channel> nodeChannel() {
    return parts().manager.nodeChannel();
  }

  /**
   * Stops the node and releases its data directory. The node stays a member of its swarm and its
   * tasks keep running, so a later node on the same directory resumes them.
   */
  @Override
  public void close() {
    backend.close();
  }

  /**
   * Stops the node before the application exits. Like {@link #close}, this hands over any
   * leadership. It then interrupts the tasks of each {@code SimpleEngine}, waits up to 10 s for
   * them, and has the remaining managers replace them immediately. Other engines' tasks keep
   * running.
   */
  public void shutdown() {
    backend.shutdown();
  }

  /** Collects the options of a {@link SwarmNode}. */
  public static final class Builder {
    private final NodeSettings options;

    private Builder(NodeSettings options) {
      this.options = options;
    }

    /**
     * Adds an engine that runs tasks. Each task goes to the first engine that supports its runtime.
     * The node does not close the engine. A node without engines gets no tasks.
     */
    public Builder engine(Engine engine) {
      Arguments.notNull("engine", engine);
      options.config.addEngine(engine);
      options.engines.add(engine);
      return this;
    }

    /**
     * Adds an engine that the node opens when it enters a swarm, and closes when it leaves or
     * stops.
     */
    public Builder engineFactory(EngineFactory factory) {
      Arguments.notNull("factory", factory);
      options.config.addEngineFactory(factory);
      options.hasEngineWithFiles = true;
      return this;
    }

    /** Like {@link #engineFactory}, for an engine that needs no directory. */
    @PublicApi.Excluded
    public Builder deferredEngine(Supplier<Engine> engine) {
      Arguments.notNull("engine", engine);
      options.config.addEngineFactory((nodeId, directory) -> engine.get());
      return this;
    }

    /**
     * Lets the node run a workload's tasks, and declare its service as soon as the node is a
     * manager. The tasks stop when the node is closed.
     */
    public Builder workload(Workload workload) {
      Arguments.notNull("workload", workload);
      options.config.addEngineFactory(engineFactoryOf(workload));
      options.workloads.add(workload);
      return this;
    }

    /**
     * Like {@link #workload}, for workloads that are first needed in {@link SwarmNode#resume}.
     * Skips those that were also passed to {@link #workload}.
     */
    @PublicApi.Excluded
    public Builder deferredWorkloads(Supplier<List<Workload>> workloads) {
      Arguments.notNull("workloads", workloads);
      Supplier<List<Workload>> others =
          () -> workloads.get().stream().filter(each -> !options.workloads.contains(each)).toList();
      options.config.addEngineFactories(
          () -> others.get().stream().map(Builder::engineFactoryOf).toList());
      options.deferredWorkloads.add(others);
      return this;
    }

    private static EngineFactory engineFactoryOf(Workload workload) {
      return (nodeId, directory) -> workload.newEngine();
    }

    /** Runs container tasks on Docker Engine, which takes precedence over other engines. */
    public Builder docker(DockerRuntime runtime) {
      Arguments.notNull("runtime", runtime);
      options.config.setDocker(runtime);
      options.docker = runtime;
      options.hasEngineWithFiles = true;
      return this;
    }

    /**
     * Makes the node form or join a swarm with its peers in the background; see {@link
     * #awaitManager}. Such a node keeps the JVM alive until it is closed.
     */
    public Builder bootstrap(Bootstrap settings) {
      Arguments.notNull("settings", settings);
      options.bootstrap = Optional.of(settings);
      options.config.setPlugins(settings.isEmbedded() ? List.of(Copies.PLUGIN) : List.of());
      return this;
    }

    /**
     * Sets the default advertise address. Without one, the node chooses an address. If it has
     * changed since the last start, a member of a swarm moves to it, as with {@link
     * #changeAddress}.
     */
    public Builder advertise(String address) {
      Arguments.notNull("address", address);
      options.config.setAdvertise(address);
      return this;
    }

    /** Sets whether managers may run commands in this node's tasks. The default is true. */
    public Builder exec(boolean enabled) {
      options.config.setExec(enabled);
      return this;
    }

    /** The node's host name in the cluster. The default is the name of the machine. */
    public Builder hostname(String name) {
      Arguments.notNull("name", name);
      options.config.setHostname(name);
      return this;
    }

    /**
     * The version of this copy of the application, such as its build number; at least 1. The
     * services that it {@linkplain dev.swarm.node.client.Services#declare declares} change once all
     * live copies have this version, and it gets no task that a higher version declared.
     */
    public Builder version(long version) {
      options.config.setVersion(version);
      return this;
    }

    /**
     * Where the node listens while it is a manager. The default is {@code 0.0.0.0:2377}. A change
     * applies to a member of a swarm too, like one of {@link #advertise}. With the port 0, the node
     * chooses a free port, and keeps it for as long as it is in the swarm.
     */
    public Builder listen(String address) {
      Arguments.notNull("address", address);
      options.freeListenPort = FreeListenPort.in(address);
      if (options.freeListenPort.isEmpty()) {
        options.config.setListen(address);
      }
      return this;
    }

    /** Makes a member ignore changed addresses, which are only defaults in Docker's daemon. */
    @PublicApi.Excluded
    public Builder keepAddresses() {
      options.config.keepAddresses();
      return this;
    }

    /**
     * Sets the receiver of the metrics of the manager, reconcilers and watches. By default, none
     * are collected.
     */
    public Builder measures(Measures receiver) {
      Arguments.notNull("receiver", receiver);
      options.measures = receiver;
      return this;
    }

    /** Adds problems that the node reports about itself. Polled every 20 s; must not block. */
    @PublicApi.Excluded
    public Builder conditions(Supplier<List<NodeCondition>> conditions) {
      Arguments.notNull("conditions", conditions);
      options.conditions = conditions;
      return this;
    }

    /** Overrides the cluster's certificate lifetime for the certificates that this node issues. */
    @PublicApi.Excluded
    public Builder certificateValidity(Validity validity) {
      Arguments.notNull("validity", validity);
      options.certificateValidity = Optional.of(validity);
      return this;
    }

    /** Sets the receiver of an adoption's durable steps, for crash tests. */
    Builder adoptionCheckpoint(Consumer<String> receiver) {
      options.adoptionCheckpoint = receiver;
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
      return new SwarmNode(options);
    }
  }
}
