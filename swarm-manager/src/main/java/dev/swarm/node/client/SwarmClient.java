package dev.swarm.node.client;

import com.google.protobuf.Message;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.host.tls.BorrowedThread;
import dev.swarm.host.tls.UserCredential;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.v1.DescribeRestoreRequest;
import dev.swarm.v1.DescribeRestoreResponse;
import dev.swarm.v1.FinishRestoreRequest;
import dev.swarm.v1.KeepData;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.PermissionDeniedException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.lifecycle.library.LibraryCheck;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.KeyRotation;
import docker.swarmkit.v1.ListClustersRequest;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.UpdateClusterRequest;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Manages a swarm through one of its managers.
 *
 * {@snippet :
 * SwarmClient swarm = node.client();
 * swarm.services().create(container("web", "nginx").replicas(3)).awaitRunning(ofMinutes(1));
 * swarm.services().update("web", web -> web.image("nginx:1.29")).awaitRunning(ofMinutes(5));
 * swarm.nodes().setAvailability("host-2", DRAIN);
 * }
 *
 * <p>Methods block, and return SwarmKit's immutable protobuf messages. A client is thread-safe.
 * Only a client from {@link #connect} owns threads and needs to be closed.
 *
 * <h2>Leader changes</h2>
 *
 * <p>Any manager forwards requests to the leader. While there is no leader, the client retries
 * until its {@linkplain #withTimeout timeout}. If the response to a write is lost, the client reads
 * the object to learn whether the write took effect, so a retry does not apply the write twice.
 * Identical concurrent writes cannot be told apart in that case, and both succeed. If another
 * client's change hides the outcome of an update, the update throws {@link ConflictException}.
 *
 * <h2>Errors</h2>
 *
 * <p>A failed request throws the unchecked {@link SwarmException} or a subclass. Any method that
 * sends a request can throw {@link UnavailableException}, and any write can throw {@link
 * InvalidRequestException}. An interrupted call throws a plain {@code SwarmException} and leaves
 * the thread's interrupt status set.
 */
@PublicApi
public final class SwarmClient implements AutoCloseable {
  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration MANAGERS_REFRESH = Duration.ofSeconds(30);

  private final RetryingManagerConnection retryingManagerConnection;

  private SwarmClient(RetryingManagerConnection retryingManagerConnection) {
    this.retryingManagerConnection = retryingManagerConnection;
  }

  /**
   * Returns a client that uses a channel to a manager, such as {@code Manager.localChannel()}. The
   * caller remains responsible for closing the channel.
   */
  public static SwarmClient of(Channel manager) {
    Arguments.notNull("manager", manager);
    Objects.requireNonNull(manager, "manager");
    return of(() -> manager);
  }

  /**
   * Returns a client that gets a channel from {@code manager} for every attempt. The client retries
   * if the supplier throws a {@link StatusRuntimeException} with the code {@code UNAVAILABLE}.
   */
  public static SwarmClient of(Supplier<? extends Channel> manager) {
    Arguments.notNull("manager", manager);
    return new SwarmClient(
        new RetryingManagerConnection(Objects.requireNonNull(manager, "manager"), DEFAULT_TIMEOUT));
  }

  /**
   * Connects to a swarm as a user. The client moves to another manager if one fails, and learns of
   * new managers within 30 s. Close it after use.
   *
   * @param credentialFile from {@code swarm user create} or {@link Users#create}
   * @throws IOException if the file is unreadable or malformed
   * @throws PermissionDeniedException if the credential is revoked, expired or from another swarm,
   *     or user access is disabled
   * @throws SwarmException if the program's Netty, gRPC or Protobuf is too old
   */
  public static SwarmClient connect(Path credentialFile) throws IOException {
    Arguments.notNull("credentialFile", credentialFile);
    LibraryCheck.runForClient();
    UserCredential credential = UserCredential.read(credentialFile);
    if (credential.grpc().isEmpty()) {
      throw new IOException(
          "cannot use " + credentialFile + ": it needs a line 'grpc: HOST:PORT' for a manager");
    }
    try (var _ = new BorrowedThread()) {
      return connect(credential);
    }
  }

  private static SwarmClient connect(UserCredential credential) {
    RemoteManagers managers = new RemoteManagers(credential);
    RetryingManagerConnection connection = new RetryingManagerConnection(managers, DEFAULT_TIMEOUT);
    try {
      managers.start(connection, MANAGERS_REFRESH);
    } catch (RuntimeException e) {
      managers.close();
      throw e;
    }
    return new SwarmClient(connection);
  }

  /**
   * Closes the connection that {@link #connect} opened, also for the copies from {@link
   * #withTimeout}. Later requests throw {@link IllegalStateException}. Does nothing for other
   * clients.
   */
  @Override
  public void close() {
    retryingManagerConnection.close();
  }

  /**
   * Returns a client that retries each request for up to {@code timeout}. The default is 30 s.
   *
   * @throws IllegalArgumentException if the timeout is not positive
   */
  public SwarmClient withTimeout(Duration timeout) {
    Arguments.notNull("timeout", timeout);
    if (!timeout.isPositive()) {
      throw new IllegalArgumentException("the timeout must be positive, but is " + timeout);
    }
    return new SwarmClient(retryingManagerConnection.withTimeout(timeout));
  }

  /**
   * Returns a client whose writes of services, nodes and stacks throw {@link DataLossException} if
   * they would separate a service from its data on a node.
   *
   * <p>By default, from feature level 12, an update or a deploy that renames or removes a mount
   * with data throws. Any other loss, also by a rollback or a declaration, causes a warning.
   *
   * @param keep {@code KEEP_DATA_ALL} rejects every loss, {@code KEEP_DATA_MOUNTED} only a dropped
   *     mount, and {@code KEEP_DATA_NONE} none
   */
  public SwarmClient withKeepData(KeepData keep) {
    Arguments.notNull("keep", keep);
    if (keep == KeepData.UNRECOGNIZED) {
      throw new IllegalArgumentException("the data to keep must be none, mounted or all");
    }
    return new SwarmClient(retryingManagerConnection.withKeepData(keep));
  }

  /**
   * Returns a client that passes the leader's warnings about its writes of services and nodes to
   * {@code listener}, instead of logging them.
   *
   * @param listener runs on the caller's thread, after the write is committed
   */
  public SwarmClient withWarningListener(Consumer<String> listener) {
    Arguments.notNull("listener", listener);
    return new SwarmClient(retryingManagerConnection.withWarningListener(listener));
  }

  /**
   * Returns a client that reports the metrics of its watches and reconcilers. A node's client
   * already reports to the node's receiver.
   */
  public SwarmClient withMeasures(Measures receiver) {
    Arguments.notNull("receiver", receiver);
    return new SwarmClient(retryingManagerConnection.withMeasures(receiver));
  }

  /** Returns the operations on services. */
  public Services services() {
    return new Services(retryingManagerConnection);
  }

  /** Returns the operations on tasks. */
  public Tasks tasks() {
    return new Tasks(retryingManagerConnection);
  }

  /**
   * Starts a command in a running task, like {@code swarm exec}. The request is never retried,
   * because the command could run twice.
   *
   * {@snippet :
   * try (ExecSession date = swarm.exec(ExecRequest.of("web", "date"))) {
   *   int exitCode = date.transferTo(System.out, System.err);
   * }
   * }
   *
   * @throws NotFoundException if the service, task or node does not exist
   * @throws InvalidRequestException if the task is not running, or its node or runtime refuses
   */
  public ExecSession exec(ExecRequest request) {
    Arguments.notNull("request", request);
    return ExecSession.open(retryingManagerConnection, request);
  }

  /**
   * Listens on loopback, and forwards each connection to a task's TCP port, like {@code swarm
   * port-forward}. Each connection selects a running task again.
   *
   * {@snippet :
   * try (PortForward db = swarm.portForward("shop_db", 0, 5432)) {
   *   String url = "jdbc:postgresql://localhost:" + db.localAddress().getPort() + "/shop";
   * }
   * }
   *
   * @param target a service or task, as in {@link ExecRequest#of(String, String...)}
   * @param localPort 0 for any free port
   * @throws IOException if the local port is in use
   * @throws NotFoundException if the service or task does not exist
   * @throws InvalidRequestException if the task is not running, or its node or runtime refuses
   */
  public PortForward portForward(String target, int localPort, int port) throws IOException {
    Arguments.notNull("target", target);
    return PortForward.open(retryingManagerConnection, target, localPort, port);
  }

  /** Returns the operations that promote, pause and resume updates. */
  public Updates updates() {
    return new Updates(retryingManagerConnection);
  }

  /** Returns the operations on scheduled jobs. */
  public Jobs jobs() {
    return new Jobs(retryingManagerConnection);
  }

  /** Returns the operations that rebalance and restart services. */
  public Moves moves() {
    return new Moves(retryingManagerConnection);
  }

  /** Returns the operations on nodes. */
  public Nodes nodes() {
    return new Nodes(retryingManagerConnection);
  }

  /** Returns the operations that drain nodes gracefully. */
  public Drains drains() {
    return new Drains(retryingManagerConnection);
  }

  /** Returns the operations on the named volumes of all nodes. */
  public Volumes volumes() {
    return new Volumes(retryingManagerConnection, "");
  }

  /** Returns the operations on cluster volumes. */
  public ClusterVolumes clusterVolumes() {
    return new ClusterVolumes(retryingManagerConnection);
  }

  /** Returns the operations on the backups in a repository. */
  public Backups backups() {
    return new Backups(retryingManagerConnection);
  }

  /** Returns the operations on the HTTPS proxy. */
  public HttpsProxy proxy() {
    return new HttpsProxy(retryingManagerConnection);
  }

  /** Returns the operations on the container images of all nodes. */
  public Images images() {
    return new Images(this, retryingManagerConnection, "");
  }

  /** Returns the operations on networks. */
  public Networks networks() {
    return new Networks(retryingManagerConnection);
  }

  /** Returns the operations on secrets. */
  public Secrets secrets() {
    return new Secrets(retryingManagerConnection);
  }

  /** Returns the operations on configs. */
  public Configs configs() {
    return new Configs(retryingManagerConnection);
  }

  /** Returns the operations on stack revisions. */
  public Stacks stacks() {
    return new Stacks(this, retryingManagerConnection);
  }

  /** Returns the operations on Compose projects, other than those of {@link #stacks}. */
  public Projects projects() {
    return new Projects(this, retryingManagerConnection);
  }

  /**
   * Starts a query that predicts the effect of a failure or a change, like {@code swarm whatif}.
   */
  public WhatIfQuery whatIf() {
    return new WhatIfQuery(retryingManagerConnection);
  }

  /** Returns the operations that measure CPU and memory usage. */
  public Stats stats() {
    return new Stats(retryingManagerConnection);
  }

  /** Returns the operations for rolling host maintenance. */
  public Maintenance maintenance() {
    return new Maintenance(retryingManagerConnection);
  }

  /** Returns the operations on problems and alert receivers. */
  public Alerts alerts() {
    return new Alerts(this, retryingManagerConnection);
  }

  /** Returns the event history of the last week. */
  public History history() {
    return new History(retryingManagerConnection);
  }

  /** Returns the operations on users. */
  public Users users() {
    return new Users(retryingManagerConnection);
  }

  /**
   * Returns whether a restore is in progress, and what {@link #finishRestore} would stop or lose.
   */
  public DescribeRestoreResponse describeRestore() {
    return retryingManagerConnection.callService(
        RecoveryGrpc::newBlockingStub,
        recovery -> recovery.describeRestore(DescribeRestoreRequest.getDefaultInstance()));
  }

  /**
   * Resumes orchestration after a restore, like {@code swarm restore --finish --force}. The
   * backup's users can then connect again, so first check {@link Users#list}.
   *
   * @throws InvalidRequestException if no restore is in progress
   */
  public void finishRestore() {
    var _ =
        retryingManagerConnection.callService(
            RecoveryGrpc::newBlockingStub,
            recovery -> recovery.finishRestore(FinishRestoreRequest.getDefaultInstance()));
  }

  /** Returns the cluster object: its settings and root CA certificate, without private keys. */
  public Cluster cluster() {
    return retryingManagerConnection
        .call(control -> control.listClusters(ListClustersRequest.getDefaultInstance()))
        .getClusters(0);
  }

  /**
   * Changes the cluster's settings, like {@code swarm update}.
   *
   * @param edit modifies the current spec; called again after a version conflict
   */
  public Cluster updateCluster(Consumer<ClusterSpec.Builder> edit) {
    Arguments.notNull("edit", edit);
    return updateCluster(edit, UpdateClusterRequest.newBuilder());
  }

  /**
   * Sets how long a task with a local volume waits for its node, unless its service sets a delay,
   * like {@code swarm update --reschedule-after}.
   *
   * @param delay a duration such as {@code 10m}, {@code never}, or {@code default}, which is never
   *     from feature level 12, and else 5 minutes
   */
  public Cluster setRescheduleAfter(String delay) {
    Arguments.notNull("delay", delay);
    return updateCluster(spec -> {
      if (delay.equals("default")) {
        spec.getAnnotationsBuilder().removeLabels(RescheduleDelay.LABEL);
      } else {
        spec.getAnnotationsBuilder().putLabels(RescheduleDelay.LABEL, delay);
      }
    });
  }

  /** Returns the value of {@link #setRescheduleAfter}; empty if the built-in default applies. */
  public Optional<String> rescheduleAfter() {
    return Optional.ofNullable(
        cluster().getSpec().getAnnotations().getLabelsMap().get(RescheduleDelay.LABEL));
  }

  /**
   * Sets whether all overlay networks are encrypted, like {@code swarm update
   * --data-path-encryption}. Existing networks change too, and their tasks keep running.
   */
  public Cluster setDataPathEncryption(DataPathEncryption value) {
    Arguments.notNull("value", value);
    return updateCluster(
        spec -> spec.getAnnotationsBuilder().putLabels(DataPathEncryption.LABEL, value.text()));
  }

  /** Returns the value of {@link #setDataPathEncryption}; empty if the swarm has none. */
  public Optional<DataPathEncryption> dataPathEncryption() {
    return DataPathEncryption.of(cluster().getSpec());
  }

  /** Returns the tokens with which nodes join this swarm. */
  public JoinTokens joinTokens() {
    return JoinTokens.of(cluster());
  }

  /** Replaces the join token of a role. Nodes that have already joined are not affected. */
  public JoinTokens rotateJoinToken(NodeRole role) {
    Arguments.notNull("role", role);
    KeyRotation rotation =
        KeyRotation.newBuilder()
            .setWorkerJoinToken(role == NodeRole.WORKER)
            .setManagerJoinToken(role == NodeRole.MANAGER)
            .build();
    return JoinTokens.of(
        updateCluster(builder -> {}, UpdateClusterRequest.newBuilder().setRotation(rotation)));
  }

  /** Returns the operations on join tokens with an expiry or a use limit. */
  public LimitedJoinTokens limitedJoinTokens() {
    return new LimitedJoinTokens(retryingManagerConnection);
  }

  /**
   * Replaces the key that unlocks managers. Only a manager can read the new key, so on a manager,
   * call {@code SwarmNode.rotateUnlockKey}, which returns it.
   *
   * @throws InvalidRequestException if autolock is off
   */
  public Cluster rotateUnlockKey() {
    return updateCluster(
        spec -> {
          if (!spec.getEncryptionConfig().getAutoLockManagers()) {
            throw new InvalidRequestException(
                "cannot rotate the unlock key: autolock is off; turn it on with updateCluster");
          }
        },
        UpdateClusterRequest.newBuilder()
            .setRotation(KeyRotation.newBuilder().setManagerUnlockKey(true)));
  }

  /**
   * Keeps the feature level from rising, so that upgraded managers can return to an older version,
   * like {@code swarm update --feature-level}.
   *
   * @param max the highest level; 0 removes the limit
   * @throws InvalidRequestException if the swarm's level is already higher
   */
  public Cluster limitFeatureLevel(int max) {
    return updateCluster(spec -> {}, UpdateClusterRequest.newBuilder().setFeatureLevelMax(max));
  }

  /**
   * Subscribes to the changes of all objects. The feed includes every change that is committed
   * after this method returns, or an {@link Event.Gap}.
   *
   * {@snippet :
   * try (Feed<Event<Message>> events = swarm.events()) {
   *   for (Event<Message> event : events) {
   *     if (event instanceof Event.Removed(Service service)) {
   *       System.out.println("removed " + service.getId());
   *     }
   *   }
   * }
   * }
   */
  public Feed<Event<Message>> events() {
    return WatchEventSource.open(
        retryingManagerConnection,
        Message.class,
        List.of("cluster", "node", "service", "task", "network", "secret", "config"));
  }

  private Cluster updateCluster(
      Consumer<ClusterSpec.Builder> edit, UpdateClusterRequest.Builder request) {
    return new VersionedUpdate<>(
            retryingManagerConnection,
            "the cluster",
            this::cluster,
            Cluster::getSpec,
            cluster -> trace(cluster, request))
        .run(
            cluster(),
            current -> {
              ClusterSpec.Builder spec = current.getSpec().toBuilder();
              edit.accept(spec);
              return spec.build();
            },
            (control, current, spec) ->
                control
                    .updateCluster(
                        request
                            .setClusterId(current.getId())
                            .setClusterVersion(current.getMeta().getVersion())
                            .setSpec(spec)
                            .build())
                    .getCluster());
  }

  private static Object trace(Cluster cluster, UpdateClusterRequest.Builder request) {
    KeyRotation rotation = request.getRotation();
    if (rotation.getManagerUnlockKey() || request.hasFeatureLevelMax()) {
      return cluster.getId(); // the spec does not show these writes, and repeating them is safe
    }
    if (rotation.getWorkerJoinToken()) {
      return JoinTokens.of(cluster).worker();
    }
    return rotation.getManagerJoinToken()
        ? JoinTokens.of(cluster).manager()
        : cluster.getMeta().getVersion();
  }
}
