package dev.swarm.worker;

import dev.swarm.core.PublicApi;
import dev.swarm.core.csi.internal.DriverCalls;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.port.AgentLink;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Disk;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.Promises;
import dev.swarm.core.port.Reason;
import dev.swarm.core.port.SessionError;
import dev.swarm.core.wire.ExecProtocol;
import dev.swarm.core.wire.UsageSampling;
import dev.swarm.host.Heap;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.v1.AgentRequest;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.HostMemory;
import dev.swarm.v1.HostReport;
import dev.swarm.v1.NodeUpdate;
import dev.swarm.v1.PathReport;
import dev.swarm.worker.assignment.AssignmentSet;
import dev.swarm.worker.assignment.Outcome;
import dev.swarm.worker.csi.internal.NodeClusterVolumes;
import dev.swarm.worker.disk.MemoryDisk;
import dev.swarm.worker.engine.BootId;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.GuardedEngine;
import dev.swarm.worker.engine.internal.MountWaits;
import dev.swarm.worker.exec.ExecHandler;
import dev.swarm.worker.logs.LogPublisher;
import dev.swarm.worker.network.DataPlane;
import dev.swarm.worker.network.GossipedNetworks;
import dev.swarm.worker.network.Hearsay;
import dev.swarm.worker.network.NetworkFollower;
import dev.swarm.worker.network.NetworkedEngine;
import dev.swarm.worker.network.OutboundBlockEngine;
import dev.swarm.worker.network.OverlayGuardEngine;
import dev.swarm.worker.report.StatusReporter;
import dev.swarm.worker.session.Agent;
import dev.swarm.worker.session.AgentListener;
import dev.swarm.worker.session.CarefulListener;
import dev.swarm.worker.session.Generation;
import dev.swarm.worker.session.ImageHandlers;
import dev.swarm.worker.session.LinkFactory;
import dev.swarm.worker.session.Managers;
import dev.swarm.worker.session.RequestHandlers;
import dev.swarm.worker.stats.UsageSampler;
import dev.swarm.worker.task.TaskSet;
import dev.swarm.worker.task.ToldTasks;
import dev.swarm.worker.task.internal.KillTimer;
import dev.swarm.worker.template.TemplatingEngine;
import dev.swarm.worker.volume.NodeMarks;
import dev.swarm.worker.volume.VolumeHandler;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeTLSInfo;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SubscriptionMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent of a node: maintains a session with a manager, runs the assigned tasks on an engine,
 * and reports their status. It runs on the supplied event loop, which must not be blocked for long,
 * or on its own thread. Public methods are thread-safe. Every returned stage completes or fails,
 * even if the engine misbehaves. After close, pending and new stages fail with an {@link
 * IllegalStateException}.
 *
 * <pre>{@code
 * Worker worker = Worker.builder()
 *     .nodeId(() -> id)
 *     .hostname("host-1")
 *     .engine(engine)
 *     .disk(new FileDisk(directory))
 *     .eventLoop(loop)
 *     .clock(new SystemClock())
 *     .random(new SplittableRandom())
 *     .links(address -> link)
 *     .managers(List.of("10.0.0.1:2377"))
 *     .build();
 * worker.start();
 * // With in-memory state and a manager in the same JVM, fewer options are needed:
 * Worker local = Worker.builder()
 *     .nodeId(id::value)
 *     .hostname("host-1")
 *     .engine(engine)
 *     .manager(() -> manager.link(id))
 *     .build();
 * }</pre>
 */
@PublicApi
public final class Worker implements AutoCloseable {
  private static final Duration LEAVE_BEYOND_GRACE = Duration.ofMinutes(2);
  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

  private final EventLoop loop;
  private final Runnable endLoop;
  private final Engine engine;
  private final Optional<NetworkFollower> networks;
  private final NetworkFailureMonitor networkFailureMonitor;
  private final HostReporter hostReporter;
  private final Supplier<String> hostname;
  private final Supplier<NodeTLSInfo> tlsInfo;
  private final Supplier<String> dataPathAddr;
  private final Supplier<List<NodeCondition>> conditions;
  private final String machine;
  private final String softwareVersion;
  private final String bootId = BootId.read();
  private final boolean allowsExec;
  private final Managers managers;
  private final TaskSet tasks;
  private final StatusReporter reporter;
  private final LogPublisher logs;
  private final Generation generation;
  private final Optional<GossipedNetworks> gossiped;
  private final Agent agent;
  private final RequestHandlers requests = new RequestHandlers();
  private final VolumeHandler volumes;
  private final Optional<NodeClusterVolumes> clusterVolumes;
  private final Promises promises = new Promises();
  private final CompletableFuture<Void> registered = promises.open();
  private final AtomicBoolean begun = new AtomicBoolean();
  private final AtomicReference<@Nullable CompletableFuture<Void>> leaving =
      new AtomicReference<>();
  // Templates use the name that the managers know, because they track volumes by it.
  private volatile String describedHostname;
  private volatile Optional<AgentLink> session = Optional.empty();
  private AssignmentSet assigned = AssignmentSet.EMPTY;
  private CompletableFuture<Void> pendingSeek = new CompletableFuture<>();

  private Worker(Builder b) {
    if (b.loop == null) {
      ThreadEventLoop own =
          new ThreadEventLoop(
              "swarm-worker",
              failure ->
                  LOG.error(
                      "internal error in the worker, please report it; the worker continues to run",
                      failure));
      loop = own;
      endLoop = own::close;
    } else {
      loop = b.loop;
      endLoop = () -> {};
    }
    hostname = need(b.hostname, "hostname");
    describedHostname = hostname.get();
    reporter = new StatusReporter(loop);
    Engine given = need(b.engine, "engine");
    volumes =
        new VolumeHandler(
            given,
            b.marks.or(() -> VolumeHandler.marksOf(given, b.random)),
            requests,
            b.disk,
            loop,
            b.volumeThreads,
            b.clock,
            inventory -> loop.execute(() -> reporter.report(inventory)));
    clusterVolumes = given.csi().map(host -> new NodeClusterVolumes(host, loop, this::mayRunWith));
    clusterVolumes.ifPresent(present -> requests.register(DriverCalls.METHOD, present::call));
    Engine watched =
        volumes.watchAnonymousVolumes(new GuardedEngine(given, loop), loop, this::assignedTasks);
    MountWaits mountWaits = new MountWaits(loop, this::explain);
    given.reportMountWaits(mountWaits);
    Engine guarded = volumes.guard(watched, loop, mountWaits);
    Engine plain =
        new TemplatingEngine(
            clusterVolumes
                .map(present -> present.guard(guarded, () -> assigned, mountWaits))
                .orElse(guarded),
            () -> describedHostname);
    Supplier<String> nodeId = need(b.nodeId, "nodeId");
    networks =
        Optional.ofNullable(b.dataPlane)
            .map(plane ->
                new NetworkFollower(
                    plane, Optional.ofNullable(b.hearsay), nodeId, loop, this::explain));
    engine =
        networks
            .<Engine>map(follower ->
                new OverlayGuardEngine(
                    new NetworkedEngine(
                        new OutboundBlockEngine(plain, Objects.requireNonNull(b.dataPlane), loop),
                        follower,
                        loop,
                        this::managersAreDockerEngines),
                    Objects.requireNonNull(b.dataPlane),
                    loop))
            .orElse(plain);
    tlsInfo = b.tlsInfo;
    dataPathAddr = b.dataPathAddr;
    conditions = b.conditions;
    String boot = BootId.withNamespace();
    machine = boot.isEmpty() ? "" : boot + " " + b.instance.hashCode();
    softwareVersion = b.softwareVersion;
    managers = new Managers(b.managers);
    Clock clock = b.clock;
    networkFailureMonitor =
        new NetworkFailureMonitor(b.dataPlane == null ? () -> "" : b.dataPlane::problem, clock);
    hostReporter = new HostReporter(b.hostMemory, b.overlayPaths, clock);

    tasks = new TaskSet(engine, b.disk, loop, clock, () -> assigned, new TaskEvents(), b.killTimer);
    generation = new Generation(b.disk);
    gossiped =
        networks.flatMap(follower ->
            Optional.ofNullable(b.hearsay)
                .map(hearsay ->
                    new GossipedNetworks(
                        follower, hearsay, loop, b.reachedAt, this::tasksWithCurrentStatus)));
    logs = new LogPublisher(engine, loop, nodeId, tasks::tasks, this::stateOf);
    requests.register(
        UsageSampling.METHOD,
        new UsageSampler(need(b.engine, "engine"), loop, tasks::tasks)::sample);
    ImageHandlers.register(requests, need(b.engine, "engine"));
    need(b.engine, "engine").images().ifPresent(images -> images.fetchPushedThrough(() -> session));
    allowsExec = b.exec;
    ExecHandler execs =
        new ExecHandler(b.exec, need(b.engine, "engine"), tasks::tasks, NodeThreads::start);
    requests.registerWithLink(ExecProtocol.INVITE, execs::accept);
    requests.register(ExecProtocol.STOP_TIMEOUT, tasks::setStopTimeout);

    agent =
        new Agent(
            loop,
            clock,
            b.random,
            need(b.links, "links"),
            managers,
            this::describe,
            new SessionWork(nodeId),
            new CarefulListener(b.listener));
  }

  public static Builder builder() {
    return new Builder();
  }

  /**
   * Resumes the tasks on disk and starts connecting to a manager. The stage fails, and nothing
   * runs, if the disk cannot be read. A worker can be started only once.
   */
  public CompletionStage<Void> start() {
    CompletableFuture<Void> started = promises.open();
    if (!begun.compareAndSet(false, true)) {
      started.completeExceptionally(
          new IllegalStateException("the worker has already been started"));
      return started;
    }
    return inLoop(
        started,
        () -> {
          generation.restore();
          volumes.restore();
          assigned = AssignmentSet.remembered(tasks.restore());
          clusterVolumes.ifPresent(present ->
              assigned.tasks().values().stream()
                  .flatMap(task -> task.getClusterVolumesList().stream())
                  .forEach(present::remember));
          engine.whenOfferChanges(() -> loop.execute(agent::describeAgain));
          volumes.start();
          agent.start();
          return null;
        });
  }

  /**
   * Completes when this node first registers with a manager. Fails if a manager does not know the
   * node, although the worker keeps retrying.
   */
  public CompletionStage<Void> registered() {
    return registered.minimalCompletionStage();
  }

  /** Registers with a manager again, for instance because the node's certificate changed. */
  public void reconnect(String why) {
    loop.execute(() -> agent.restart(why));
  }

  /**
   * Replaces the known managers with {@code addresses} (host:port) and reconnects.
   *
   * @return completes on registration; fails if the manager is left over from before the cluster
   *     was restored from a backup
   */
  public CompletionStage<Void> seek(List<String> addresses) {
    CompletableFuture<Void> found = promises.open();
    loop.execute(() -> {
      pendingSeek.completeExceptionally(
          new IllegalStateException(
              "this worker's attempt to connect to a manager was cancelled by a newer"
                  + " connection request"));
      pendingSeek = found;
      agent.seek(addresses);
    });
    return found;
  }

  /**
   * Leaves the cluster: ends the session, removes every task, then closes the worker. If a task
   * remains two minutes after the longest grace period, the stage fails with its ID and the worker
   * still closes. Repeated calls return the same stage.
   */
  public CompletionStage<Void> leave() {
    CompletableFuture<Void> left = promises.open();
    CompletableFuture<Void> before = leaving.compareAndExchange(null, left);
    if (before != null) {
      left.complete(null);
      return before;
    }
    loop.execute(() -> {
      if (!left.isDone()) {
        agent.close();
        networks.ifPresent(NetworkFollower::close);
        loop.schedule(tasks.longestGrace().plus(LEAVE_BEYOND_GRACE), () -> giveUpLeaving(left));
        tasks.removeAll(() -> releaseVolumes(left));
      }
    });
    return left;
  }

  private Collection<Task> assignedTasks() {
    return tasks.tasks();
  }

  private void releaseVolumes(CompletableFuture<Void> left) {
    clusterVolumes.ifPresentOrElse(
        present ->
            present.leave().whenCompleteAsync((done, failure) -> releaseNames(left), loop::execute),
        () -> releaseNames(left));
  }

  private void releaseNames(CompletableFuture<Void> left) {
    var _ =
        volumes
            .leave()
            .whenComplete((done, failure) -> {
              if (failure != null) {
                LOG.warn(
                    "cannot release the held volumes and container names: {}", Reason.of(failure));
              }
              loop.execute(() -> ended(left));
            });
  }

  private void ended(CompletableFuture<Void> left) {
    left.complete(null);
    promises.close(new IllegalStateException("the worker has left its cluster"));
    endLoop.run();
  }

  private void giveUpLeaving(CompletableFuture<Void> left) {
    if (!left.isDone()) {
      List<String> taskIds = tasks.ids();
      left.completeExceptionally(
          new IllegalStateException(
              "the engine did not remove "
                  + (taskIds.size() == 1 ? "a task" : taskIds.size() + " tasks")
                  + " in time while this node was leaving the swarm; remaining: "
                  + String.join(", ", taskIds)));
      close();
    }
  }

  /** Returns the addresses of the currently known managers. */
  public CompletionStage<List<String>> managers() {
    return inLoop(promises.open(), managers::addresses);
  }

  /**
   * Announces a graceful restart and ends the session, so that the managers do not reschedule this
   * node's tasks. Call {@link #close} afterwards. The stage completes within about 2 s, even if no
   * manager replies.
   */
  public CompletionStage<Void> takeBreak() {
    CompletableFuture<Void> taken = promises.open();
    loop.execute(() -> agent.takeBreak(() -> taken.complete(null)));
    return taken;
  }

  /**
   * Ends the session and stops the worker. Tasks keep running, and a later worker with the same
   * disk resumes them.
   */
  @Override
  public void close() {
    promises.close(new IllegalStateException("the worker has been shut down"));
    loop.execute(() -> {
      tasks.close();
      volumes.close();
      agent.close();
      networks.ifPresent(NetworkFollower::close);
      endLoop.run();
    });
  }

  private interface LoopAction<T> {
    @Nullable T run() throws IOException;
  }

  private <T> CompletionStage<T> inLoop(CompletableFuture<T> stage, LoopAction<T> loopAction) {
    if (stage.isDone()) {
      return stage;
    }
    loop.execute(() -> {
      if (stage.isDone()) {
        return;
      }
      try {
        stage.complete(loopAction.run());
      } catch (IOException | RuntimeException | Error e) {
        stage.completeExceptionally(e);
      }
    });
    return stage;
  }

  private void explain(String taskId, String why) {
    tasks.explain(taskId, why);
  }

  private CompletionStage<NodeDescription> describe() {
    volumes.scan();
    CompletionStage<NodeDescription> described = engine.describe().thenApply(this::describe);
    return clusterVolumes
        .map(present ->
            described.thenCombine(
                present.describe(() -> agent.describeAgain()),
                (node, plugins) -> node.toBuilder().addAllCsiInfo(plugins).build()))
        .orElse(described);
  }

  private boolean mayRunWith(String clusterVolume) {
    return tasks.mayRunWith(clusterVolume);
  }

  private NodeDescription describe(EngineOffer offer) {
    loop.execute(() -> tasks.engineDown(offer.isAway()));
    String name = hostname.get();
    if (!name.isEmpty()) {
      describedHostname = name;
    }
    EngineDescription described =
        offer
            .withConditions(networkFailureMonitor.conditions())
            .withConditions(conditions.get())
            .engine();
    return NodeDescription.newBuilder()
        .setHostname(describedHostname)
        .setPlatform(offer.platform())
        .setResources(offer.resources())
        .setEngine(allowsExec ? ExecHandler.advertise(described) : described)
        .setTlsInfo(tlsInfo.get())
        .setDataPathAddr(dataPathAddr.get())
        .addAllHostNetworks(networks.map(NetworkFollower::hostNetworks).orElse(List.of()))
        .setProgram(softwareVersion)
        .setBootId(bootId)
        .setHeapBytes(Heap.MAX_BYTES)
        .setFeatureLevel(FeatureLevel.known())
        .build();
  }

  private boolean managersAreDockerEngines() {
    return gossiped.filter(GossipedNetworks::areNeeded).isPresent();
  }

  private Collection<Task> tasksWithCurrentStatus() {
    List<Task> now = new ArrayList<>();
    for (Task task : tasks.tasks()) {
      tasks
          .status(task.getId())
          .ifPresent(status -> now.add(task.toBuilder().setStatus(status).build()));
    }
    return now;
  }

  private TaskState stateOf(String taskId) {
    return tasks.status(taskId).map(TaskStatus::getState).orElse(TaskState.NEW);
  }

  private static <T> T need(@Nullable T part, String name) {
    if (part == null) {
      throw new IllegalStateException("cannot build the worker: missing " + name);
    }
    return part;
  }

  private final class TaskEvents implements TaskSet.Listener {
    @Override
    public void status(Task task, TaskStatus status) {
      reporter.report(task.getId(), status);
      logs.changed(task, status);
      gossiped.ifPresent(GossipedNetworks::changed);
    }

    @Override
    public void gone(String taskId) {
      reporter.forget(taskId);
      gossiped.ifPresent(GossipedNetworks::changed);
    }
  }

  private final class SessionWork implements Agent.Handler {
    private final Supplier<String> nodeId;
    private boolean asked; // whether the new session's manager wants this node's task list

    private SessionWork(Supplier<String> nodeId) {
      this.nodeId = nodeId;
    }

    @Override
    public String machine() {
      return machine;
    }

    @Override
    public void failed(SessionError error) {
      if (error.reportsRemovalOf(nodeId.get())) {
        tasks.shutDownAll();
      }
      switch (error.kind()) {
        case COPY_OF_NODE -> {
          // The tasks on this disk run on the original, so they must not restart here.
          assigned = assigned.newSession();
          var _ =
              applyAssignments(
                  AssignmentsMessage.newBuilder()
                      .setType(AssignmentsMessage.Type.COMPLETE)
                      .build());
        }
        case OUTDATED_MANAGER ->
            pendingSeek.completeExceptionally(new IllegalStateException(error.message()));
        case UNKNOWN_NODE ->
            registered.completeExceptionally(
                new IllegalStateException(
                    "the manager does not know the node "
                        + nodeId.get()
                        + ": add the node to that manager's swarm first, or connect the worker to a"
                        + " manager of the swarm that the node joined"));
        case UNIMPLEMENTED, HEARTBEAT_TIMEOUT, UNREACHABLE, OTHER -> {}
      }
    }

    @Override
    public Optional<SessionError> checkManager(SessionMessage first) {
      asked = first.getAsksForTasks();
      if (asked || generation.precedes(first)) {
        tasks.managersRestored();
      }
      return generation.check(first);
    }

    @Override
    public void opened(AgentLink link, String sessionId, Consumer<String> failed) {
      registered.complete(null);
      pendingSeek.complete(null);
      assigned = assigned.newSession();
      networks.ifPresent(follower -> follower.begin(index -> acknowledge(link, sessionId, index)));
      logs.open(link);
      session = Optional.of(link);
      tasks.heard();
      tasks.reportAll();
      reporter.open(link, sessionId, failed);
      if (asked) {
        link.tellTasks(ToldTasks.of(sessionId, tasks))
            .whenComplete((response, error) -> {
              if (error != null) {
                loop.execute(() ->
                    failed.accept(
                        "cannot report this node's tasks to the manager: " + Reason.of(error)));
              }
            });
      }
    }

    @Override
    public Optional<SessionError> applyAssignments(AssignmentsMessage message) {
      return switch (assigned.apply(message)) {
        case Outcome.Applied applied -> {
          assigned = applied.next();
          tasks.apply(applied.delta());
          gossiped.ifPresent(GossipedNetworks::changed);
          yield Optional.empty();
        }
        case Outcome.Gap gap ->
            Optional.of(
                SessionError.other(
                    "this node missed a task assignment update from the manager: the new update"
                        + " follows assignment version \""
                        + gap.wanted()
                        + "\", but this node has version \""
                        + gap.have()
                        + "\""));
      };
    }

    /**
     * Tells the manager that an overlay network update was applied. Not retried: the next
     * acknowledgement replaces a lost one.
     */
    private static void acknowledge(AgentLink link, String sessionId, long index) {
      var _ =
          link.applied(AppliedRequest.newBuilder().setSessionId(sessionId).setIndex(index).build());
    }

    @Override
    public boolean followsNetworks() {
      return networks.isPresent();
    }

    @Override
    public Optional<SessionError> applyUpdate(NodeUpdate update) {
      return switch (update.getUpdateCase()) {
        case ASSIGNMENTS -> applyAssignments(update.getAssignments());
        case NETWORKS -> {
          gossiped.ifPresent(GossipedNetworks::end);
          yield networks.flatMap(to -> to.apply(update.getNetworks()));
        }
        case WITHDRAWN -> {
          networks.ifPresent(to -> to.withdrawn(update.getWithdrawn().getTaskIdsList()));
          yield Optional.empty();
        }
        case UPDATE_NOT_SET -> Optional.empty(); // ignore update types from newer managers
      };
    }

    @Override
    public void assignsOnly() {
      networks.ifPresent(NetworkFollower::end);
      if (gossiped.filter(GossipedNetworks::begin).isPresent()) {
        agent.describeAgain(); // Docker Engine managers expect other plugin names
      }
    }

    @Override
    public void message(SessionMessage message) {
      gossiped.ifPresent(to -> to.told(message));
    }

    @Override
    public void answered(long sentNanos, Instant sentAt) {
      tasks.answered(sentNanos, sentAt);
    }

    @Override
    public Optional<Duration> disconnectLimit() {
      return tasks.disconnectLimit();
    }

    @Override
    public HostReport hostReport() {
      return hostReporter.report();
    }

    @Override
    public void subscription(SubscriptionMessage message) {
      logs.accept(message);
    }

    @Override
    public void request(AgentLink link, String sessionId, AgentRequest request) {
      requests.handle(link, sessionId, request);
    }

    @Override
    public void closed() {
      networks.ifPresent(NetworkFollower::disconnected);
      tasks.unheard();
      session = Optional.empty();
      reporter.close();
      logs.close();
    }
  }

  /**
   * Builds a {@link Worker}. The node ID, hostname, engine and either {@link #links} or {@link
   * #manager} are required.
   */
  public static final class Builder {
    private @Nullable Supplier<String> nodeId;
    private @Nullable Supplier<String> hostname;
    private @Nullable Engine engine;
    private @Nullable EventLoop loop;
    private Disk disk = new MemoryDisk();
    private Clock clock = new SystemClock();
    private RandomGenerator random = new SplittableRandom();
    private @Nullable LinkFactory links;
    private List<String> managers = new ArrayList<>();
    private Supplier<NodeTLSInfo> tlsInfo = NodeTLSInfo::getDefaultInstance;
    private AgentListener listener = new AgentListener() {};
    private @Nullable DataPlane dataPlane;
    private @Nullable Hearsay hearsay;
    private Supplier<String> reachedAt = () -> "";
    private Supplier<String> dataPathAddr = () -> "";
    private Supplier<List<NodeCondition>> conditions = List::of;
    private Supplier<Optional<HostMemory>> hostMemory = Optional::empty;
    private Supplier<Optional<PathReport>> overlayPaths = Optional::empty;
    private String instance = "";
    private String softwareVersion = "";
    private boolean exec = true;
    private KillTimer killTimer = KillTimer.NONE;
    private Optional<NodeMarks> marks = Optional.empty();
    // File system calls would block the few carrier threads that all virtual threads share.
    private Executor volumeThreads =
        work -> Thread.ofPlatform().daemon().name("swarm-volume").start(work);

    private Builder() {}

    /** Sets this node's ID, which must match its certificate. */
    public Builder nodeId(Supplier<String> nodeId) {
      this.nodeId = nodeId;
      return this;
    }

    public Builder hostname(String hostname) {
      this.hostname = () -> hostname;
      return this;
    }

    /** Sets a host name that may change. It is read at each registration and every 20 s. */
    public Builder currentHostname(Supplier<String> hostname) {
      this.hostname = hostname;
      return this;
    }

    /** Sets further problems to report. They are read as often as {@link #currentHostname}. */
    public Builder conditions(Supplier<List<NodeCondition>> conditions) {
      this.conditions = conditions;
      return this;
    }

    /**
     * Tells this worker from a copy on the same machine, for example by its data directory. The
     * value must stay the same across restarts.
     */
    public Builder instance(String instance) {
      this.instance = instance;
      return this;
    }

    /** Sets the engine that runs tasks. The worker does not close it. */
    public Builder engine(Engine engine) {
      this.engine = engine;
      return this;
    }

    /**
     * Sets where the worker stores its task records and the cluster's restore count ({@code
     * generation}). The default is in memory.
     */
    public Builder disk(Disk disk) {
      this.disk = disk;
      return this;
    }

    /** Sets the event loop. By default the worker runs its own thread. */
    public Builder eventLoop(EventLoop loop) {
      this.loop = loop;
      return this;
    }

    /** Sets the clock. The default is the system clock. */
    public Builder clock(Clock clock) {
      this.clock = clock;
      return this;
    }

    /**
     * Sets the source of jitter and manager choices. Used only on the event loop; need not be
     * secure.
     */
    public Builder random(RandomGenerator random) {
      this.random = random;
      return this;
    }

    /** Sets the factory for manager connections. Not needed with {@link #manager}. */
    public Builder links(LinkFactory links) {
      this.links = links;
      return this;
    }

    /** Sets the initial manager addresses, as host:port. */
    public Builder managers(List<String> addresses) {
      this.managers = List.copyOf(addresses);
      return this;
    }

    /**
     * Uses a single manager in this JVM, instead of {@link #links} and {@link #managers}.
     *
     * @param link creates a new link for every registration
     */
    public Builder manager(Supplier<AgentLink> link) {
      this.links = address -> link.get();
      this.managers = List.of("localhost");
      return this;
    }

    /** Sets the root CA and certificate issuer that the node reports. Empty by default. */
    public Builder tlsInfo(Supplier<NodeTLSInfo> tlsInfo) {
      this.tlsInfo = tlsInfo;
      return this;
    }

    /**
     * Sets the component that configures overlay networks in the kernel. The worker does not close
     * it. Without one, the engine should not advertise overlay support.
     */
    public Builder dataPlane(DataPlane dataPlane) {
      this.dataPlane = dataPlane;
      return this;
    }

    /**
     * Sets the gossip client that learns other nodes' overlay endpoints if the managers are Docker
     * Engines. Without it, the node cannot use such a cluster's overlay networks.
     *
     * @param reachedAt the address to which other nodes send overlay traffic
     */
    public Builder hearsay(Hearsay hearsay, Supplier<String> reachedAt) {
      this.hearsay = hearsay;
      this.reachedAt = reachedAt;
      return this;
    }

    /**
     * Sets the address to which other nodes send overlay traffic. The default is the source address
     * of its manager connection.
     */
    public Builder dataPathAddr(Supplier<String> dataPathAddr) {
      this.dataPathAddr = dataPathAddr;
      return this;
    }

    /** Sets the daemon version that the node reports to operators. Empty by default. */
    public Builder program(String softwareVersion) {
      this.softwareVersion = softwareVersion;
      return this;
    }

    /** Sets whether managers may run commands in this node's tasks. The default is true. */
    public Builder exec(boolean enabled) {
      this.exec = enabled;
      return this;
    }

    /** Sets an optional listener for session, manager and certificate events. */
    public Builder listener(AgentListener listener) {
      this.listener = listener;
      return this;
    }

    /** Replaces the files that identify the engine's volumes, and the threads that access them. */
    @PublicApi.Excluded
    public Builder volumeMarks(NodeMarks marks, Executor threads) {
      this.marks = Optional.of(marks);
      volumeThreads = threads;
      return this;
    }

    /** Sets what the heartbeats report about the host. The suppliers must not block. */
    @PublicApi.Excluded
    public Builder hostReport(
        Supplier<Optional<HostMemory>> memory, Supplier<Optional<PathReport>> paths) {
      hostMemory = memory;
      overlayPaths = paths;
      return this;
    }

    /** Sets what ends the tasks with {@code --on-disconnect} if this worker cannot. */
    @PublicApi.Excluded
    public Builder killTimer(KillTimer timer) {
      killTimer = timer;
      return this;
    }

    public Worker build() {
      return new Worker(this);
    }
  }
}
