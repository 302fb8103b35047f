package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Disk;
import dev.swarm.core.route.internal.DirectNetworks;
import dev.swarm.core.spec.ExecLabels;
import dev.swarm.core.spec.Privilege;
import dev.swarm.core.spec.ProjectLabels;
import dev.swarm.core.spec.ProxyDrain;
import dev.swarm.core.spec.StopGrace;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.Timeouts;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.disk.MemoryDisk;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.ImageStore;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.Machine;
import dev.swarm.worker.engine.TaskCommand;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.UsageReading;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.internal.MountWaits;
import dev.swarm.worker.network.EngineSwarmMode;
import dev.swarm.worker.network.Latecomers;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import dev.swarm.worker.secret.FileMount;
import dev.swarm.worker.secret.SecretEnvironment;
import dev.swarm.worker.secret.SecretFiles;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs container tasks through the Docker Engine API, on Docker Engine or Podman. Containers carry
 * the same labels as in Docker's swarm mode, which identify them after a restart. Thread-safe.
 */
@PublicApi
public final class DockerEngine implements Engine {
  /** The environment variable that disables image pulls when set to 1, as in Docker Engine. */
  public static final String PREFER_OFFLINE_IMAGE = "DOCKER_SERVICE_PREFER_OFFLINE_IMAGE";

  private static final Logger LOG = LoggerFactory.getLogger(DockerEngine.class);
  private static final long DESCRIBE_SECONDS_MAX = 8;
  private static final long CLIENT_SECONDS_MAX = 120;

  /** Shorter than the time that the leader gives an exec session to start. */
  private static final long START_SECONDS_MAX = 25;

  /** How long a stop waits for the creation of a container, which may be filling a volume. */
  private static final Duration CREATION_WAIT = Duration.ofMinutes(2);

  /** The same if a mount may hang. The container never starts, so its replacement need not wait. */
  private static final Duration REMOTE_CREATION_WAIT = Duration.ofSeconds(3);

  private final EngineApi api;
  private final VolumeDescriptions volumeDescriptions = new VolumeDescriptions(this::listVolumes);
  private final AtomicReference<@Nullable EngineEventReader> volumeEvents = new AtomicReference<>();
  private final Supplier<String> nodeId;
  private final SecretMountPreparer files;
  private final VolumeOptionsMismatchDetector volumes;
  private final DockerVolumeStore volumeStore;
  private final DockerNameHolder nameHolder;
  private final DockerVolumeHolder volumeHolder;
  private final ProjectMountPreparer projectMounts;
  private final EngineDiskMonitor disk = new EngineDiskMonitor();
  private final ExecutorService executor;
  private final EngineCallRunner engineCallRunner;
  private final EngineAvailability availability;
  private final RemoteMounts remoteMounts;
  private final TaskContainerClient containers;
  private final EngineNetworkManager networks;
  private final DirectNetworkAttacher directNetworks;
  private final boolean spansNodes;
  private final ContainerStateWatcher watch;
  private final ImageInventory inventory;
  private final ImagePuller puller;
  private final AllowedPrivileges privileges;
  private final ContainerUsageReader usageReader;
  private final ConcurrentHashMap<String, TaskHandle> handles = new ConcurrentHashMap<>();
  private volatile Optional<EngineOffer> known = Optional.empty();
  private volatile Runnable offerChanged = () -> {};
  private volatile EngineSwarmMode swarmMode = EngineSwarmMode.INACTIVE;
  private volatile Consumer<EngineSwarmMode> swarmModeListener = mode -> {};

  /** The locks order one task's calls. They are never held during a pull or a wait for an exit. */
  private static final class TaskHandle {
    private final ReentrantLock creating = new ReentrantLock();
    private final ReentrantLock starting = new ReentrantLock();
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    // The engine ends a followed log immediately if the container has not been started yet.
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    // For a container that starts only with a client: whether one came, and when it is connected.
    private final AtomicBoolean hasClient = new AtomicBoolean();
    private final CompletableFuture<Void> attached = new CompletableFuture<>();
    // Completes when the worker is told that the container has ended.
    private final CompletableFuture<Task> ended = new CompletableFuture<>();
    // Set if this daemon run created the container, which saves a lookup.
    private volatile String containerId = "";
    private volatile boolean fresh;
    private volatile List<String> warnings = List.of();
  }

  /**
   * Creates an engine.
   *
   * @param engine {@code unix:///path/to/docker.sock}
   * @param nodeId this node's ID, which labels its containers and networks
   * @param secrets where secrets and configs are written for the engine to mount
   * @param preferLocalImages whether to disable image pulls
   * @param addresses this node's addresses on overlay networks, if it supports them
   */
  public DockerEngine(
      URI engine,
      Supplier<String> nodeId,
      SecretFiles secrets,
      Clock clock,
      boolean preferLocalImages,
      Optional<OwnAddresses> addresses) {
    this(engine, nodeId, secrets, clock, preferLocalImages, addresses, ImagePulls.UNWATCHED);
  }

  /** Creates an engine that reports each image pull to {@code pulls}. */
  public DockerEngine(
      URI engine,
      Supplier<String> nodeId,
      SecretFiles secrets,
      Clock clock,
      boolean preferLocalImages,
      Optional<OwnAddresses> addresses,
      ImagePulls pulls) {
    this(engine, nodeId, secrets, clock, preferLocalImages, addresses, pulls, Optional.empty());
  }

  /** Creates an engine that retries a failed image pull with {@code nodeCredentials}. */
  public DockerEngine(
      URI engine,
      Supplier<String> nodeId,
      SecretFiles secrets,
      Clock clock,
      boolean preferLocalImages,
      Optional<OwnAddresses> addresses,
      ImagePulls pulls,
      Optional<NodeCredentials> nodeCredentials) {
    this(
        engine,
        nodeId,
        secrets,
        clock,
        preferLocalImages,
        addresses,
        pulls,
        nodeCredentials,
        Set.of());
  }

  /** Creates an engine that runs tasks that need {@code privileges}, instead of rejecting them. */
  public DockerEngine(
      URI engine,
      Supplier<String> nodeId,
      SecretFiles secrets,
      Clock clock,
      boolean preferLocalImages,
      Optional<OwnAddresses> addresses,
      ImagePulls pulls,
      Optional<NodeCredentials> nodeCredentials,
      Set<Privilege> privileges) {
    this(
        engine,
        nodeId,
        secrets,
        clock,
        preferLocalImages,
        addresses,
        pulls,
        nodeCredentials,
        privileges,
        new MemoryDisk());
  }

  /**
   * Creates an engine that records the images that it pulls in {@code pulledImages}, so that a
   * clean-up can remove them after a restart too. Nothing else may write to that disk.
   */
  public DockerEngine(
      URI engine,
      Supplier<String> nodeId,
      SecretFiles secrets,
      Clock clock,
      boolean preferLocalImages,
      Optional<OwnAddresses> addresses,
      ImagePulls pulls,
      Optional<NodeCredentials> nodeCredentials,
      Set<Privilege> privileges,
      Disk pulledImages) {
    this.privileges = new AllowedPrivileges(privileges);
    this.api = new EngineApi(engine);
    this.nodeId = nodeId;
    this.files = new SecretMountPreparer(api, secrets);
    this.volumes = new VolumeOptionsMismatchDetector(api);
    this.executor = NodeThreads.executor("docker-engine");
    this.engineCallRunner = new EngineCallRunner(executor);
    this.availability = new EngineAvailability(clock);
    this.remoteMounts =
        new RemoteMounts(
            () -> known.map(EngineOffer::engine).orElse(EngineDescription.getDefaultInstance()),
            availability);
    this.containers = new TaskContainerClient(api);
    this.nameHolder = new DockerNameHolder(api, executor);
    this.volumeHolder = new DockerVolumeHolder(api, executor);
    this.volumeStore =
        new DockerVolumeStore(
            api,
            this::watchVolumes,
            Optional.of(new DockerBackupTools(api, executor, clock)),
            Optional.of(nameHolder),
            Optional.of(volumeHolder),
            Optional.of(containers.anonymousVolumes())
                .filter(finder -> "unix".equals(engine.getScheme())));
    this.projectMounts = new ProjectMountPreparer(volumeStore, containers);
    this.spansNodes = addresses.isPresent();
    this.networks =
        new EngineNetworkManager(api, nodeId, addresses.orElse(network -> Optional.empty()));
    this.directNetworks = new DirectNetworkAttacher(containers, networks);
    this.watch =
        new ContainerStateWatcher(api, containers, availability, executor, this::stopOnceEnded);
    this.inventory = new ImageInventory(api, disk, pulledImages, clock);
    this.puller =
        new ImagePuller(api, inventory, executor, clock, preferLocalImages, pulls, nodeCredentials);
    this.usageReader = new ContainerUsageReader(api, engineCallRunner, this::find);
    watch.start();
  }

  /**
   * Returns an {@link Engine} that reserves swarm network addresses for standalone containers.
   * Usable until this engine closes.
   */
  public AttachmentEngine attachments(Optional<Latecomers> latecomers) {
    return new AttachmentEngine(api, networks, latecomers, executor);
  }

  /**
   * Sets the receiver of the engine's own swarm mode, which is read with each description.
   *
   * @hidden
   */
  @PublicApi.Excluded
  public void onSwarmMode(Consumer<EngineSwarmMode> listener) {
    swarmModeListener = listener;
  }

  /**
   * Sets the network plugin, which attaches the HTTPS proxy's networks faster than the engine.
   *
   * @hidden
   */
  @PublicApi.Excluded
  public void attachDirectlyWith(NetworkPlugin plugin) {
    directNetworks.use(plugin);
  }

  @Override
  public boolean runs(TaskSpec spec) {
    return spec.hasContainer();
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    CompletableFuture<EngineOffer> described =
        Timeouts.failAfter(async(this::offer), DESCRIBE_SECONDS_MAX, TimeUnit.SECONDS)
            .handle(this::described);
    if (!availability.isAway()) {
      return described;
    }
    // The node has no session while it waits, and would go Down. A later answer ends the outage.
    return Timeouts.completeAfter(described.copy(), awayOffer(), 500, TimeUnit.MILLISECONDS);
  }

  private CompletionStage<JsonNode> listVolumes() {
    return async(() -> api.get("/volumes"));
  }

  private EngineOffer offer() {
    JsonNode info = api.get("/info");
    // Podman has no managed plugins and answers 404.
    JsonNode plugins = api.find("/plugins").orElseGet(EngineApi.JSON::missingNode);
    EngineOffer offer =
        privileges
            .advertise(EngineDescriptionMapper.of(info, plugins, spansNodes))
            .withConditions(disk.conditions(info));
    offer =
        new EngineOffer(
            offer.platform(),
            offer.resources(),
            offer.engine().toBuilder()
                .addAllVolumes(volumeDescriptions.get())
                .putAllSharedMounts(sharedMounts(info))
                .build());
    return recordSwarmMode(info).isPresent()
        ? offer.away()
        : offer.withConditions(new OtherWriters(api).conditions());
  }

  private Map<String, Boolean> sharedMounts(JsonNode info) {
    return DockerVolumeStore.sharesHostPaths(api, info)
        ? SharedMounts.ofHost(info.path("DockerRootDir").asText())
        : Map.of();
  }

  /** Returns why this node must not use the engine, if the engine is the same swarm node. */
  private Optional<String> recordSwarmMode(JsonNode info) {
    EngineSwarmMode mode = EngineSwarmMode.of(info);
    Optional<String> conflict = mode.taskConflict(nodeId.get());
    if (!mode.equals(swarmMode)) {
      conflict.ifPresent(reason -> LOG.error("this node runs no tasks: {}", reason));
    }
    swarmMode = mode;
    swarmModeListener.accept(mode);
    return conflict;
  }

  private Optional<String> swarmModeConflict() {
    return swarmMode.taskConflict(nodeId.get());
  }

  /**
   * Returns {@code offer}, or rethrows {@code error}. If Docker Engine has not responded for 10 s,
   * returns its last known description, marked unreachable.
   */
  private EngineOffer described(@Nullable EngineOffer offer, @Nullable Throwable error) {
    if (offer != null) {
      availability.answered();
      known = Optional.of(offer);
      return offer;
    }
    if (error instanceof TimeoutException || (error != null && EngineCallRunner.isAway(error))) {
      availability.unanswered();
      if (availability.isAway()) {
        return awayOffer();
      }
    }
    throw error instanceof CompletionException known ? known : new CompletionException(error);
  }

  private EngineOffer awayOffer() {
    return known.orElseGet(DockerEngine::unknown).away();
  }

  private static EngineOffer unknown() {
    return new EngineOffer(
        Machine.platform(), Machine.resources(), EngineDescription.getDefaultInstance());
  }

  @Override
  public void whenOfferChanges(Runnable changed) {
    offerChanged = changed;
    availability.whenChanged(changed);
  }

  /**
   * @hidden
   */
  @Override
  @PublicApi.Excluded
  public void reportMountWaits(MountWaits waits) {
    remoteMounts.reportTo(waits);
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    TaskHandle taskHandle = handles.computeIfAbsent(task.getId(), id -> new TaskHandle());
    return async(() -> inventory.keepFor(task, () -> prepareNow(task, dependencies, taskHandle)));
  }

  private Unit prepareNow(Task task, Dependencies dependencies, TaskHandle taskHandle) {
    Optional<String> conflict = swarmModeConflict();
    if (conflict.isPresent()) {
      throw new EngineException(conflict.get());
    }
    // Reject an invalid spec before pulling any image.
    privileges.check(task);
    ContainerCreateRequest.of(task, List.of(), TaskNetworkMapper.of(task));
    CompletableFuture<ResolvedTaskImages> pulled = puller.pull(task);
    CompletableFuture.anyOf(pulled, taskHandle.cancelled).join();
    ResolvedTaskImages images = pulled.getNow(ResolvedTaskImages.AS_SPECIFIED);
    return remoteMounts.during(
        task, Duration.ZERO, () -> prepareContainer(task, images, dependencies, taskHandle));
  }

  private Unit prepareContainer(
      Task task, ResolvedTaskImages images, Dependencies dependencies, TaskHandle taskHandle) {
    List<String> warnings = new ArrayList<>(volumes.warnings(task.getSpec().getContainer()));
    warnings.addAll(networks.warnings(task));
    SecretMountPreparer.WrittenFiles writtenFiles = create(task, images, dependencies, taskHandle);
    String id = need(task);
    files.relabel(writtenFiles, id).ifPresent(warnings::add);
    warnings.forEach(warning -> LOG.warn("task {}: {}", task.getId(), warning));
    // The puller has already logged its warnings, once for all tasks.
    warnings.addAll(images.warnings());
    taskHandle.warnings = List.copyOf(warnings);
    return new Unit(ContainerStatus.newBuilder().setContainerId(id).build(), List.of(), warnings);
  }

  private SecretMountPreparer.WrittenFiles create(
      Task task, ResolvedTaskImages images, Dependencies dependencies, TaskHandle taskHandle) {
    taskHandle.creating.lock();
    try {
      if (taskHandle.cancelled.isDone()) {
        throw new EngineException("the task was stopped before its container finished starting");
      }
      SecretEnvironment secrets = SecretEnvironment.resolve(task, dependencies);
      SecretMountPreparer.WrittenFiles writtenFiles = files.write(task, dependencies);
      try {
        projectMounts.createWith(
            task,
            images,
            resolved -> {
              resolved.getSpecBuilder().getContainerBuilder().addAllEnv(secrets.entries());
              createOrAdopt(
                  DirectNetworks.forEngine(resolved.build()), writtenFiles.mounts(), taskHandle);
            });
      } catch (ApiException e) {
        throw e.edited(secrets::redact);
      }
      return writtenFiles;
    } finally {
      taskHandle.creating.unlock();
    }
  }

  private void createOrAdopt(Task task, List<FileMount> mounts, TaskHandle taskHandle) {
    try {
      taskHandle.containerId =
          networks.joining(task, attachments -> containers.create(task, mounts, attachments));
      taskHandle.fresh = true;
    } catch (ApiException e) {
      // A name conflict can mean that the container was created before a daemon restart.
      Optional<String> earlier = e.status() == 409 ? find(task.getId()) : Optional.empty();
      if (earlier.isEmpty()) {
        files.remove(task.getId());
        throw e;
      }
      networks.joining(
          task,
          attachments -> {
            containers.connectMissing(task, earlier.get(), attachments);
            return attachments;
          });
    }
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    TaskHandle taskHandle = handles.computeIfAbsent(task.getId(), id -> new TaskHandle());
    CompletableFuture<InspectedContainer> settled =
        async(() -> startNow(task, taskHandle))
            .thenCompose(id -> watch.until(task, id, c -> !c.isRunning() || c.isSettled()));
    return engineCallRunner.then(
        settled, inspectedContainer -> started(task, inspectedContainer, taskHandle.warnings));
  }

  /** Returns whether {@code event} happened in time, and before the task was stopped. */
  private static boolean happens(
      CompletableFuture<Void> event, TaskHandle taskHandle, long seconds) {
    Timeouts.completeAfter(
            CompletableFuture.anyOf(event, taskHandle.cancelled), false, seconds, TimeUnit.SECONDS)
        .join();
    return event.isDone();
  }

  private String startNow(Task task, TaskHandle taskHandle) {
    if (ExecLabels.awaitsClient(task.getServiceAnnotations())
        && !ExecLabels.attachesLate(task.getServiceAnnotations())
        && containers.inspect(need(task)).isNew()
        && !happens(taskHandle.attached, taskHandle, CLIENT_SECONDS_MAX)) {
      throw new EngineException("the container was not started, because no client attached to it");
    }
    return remoteMounts.during(task, Duration.ZERO, () -> startContainer(task, taskHandle));
  }

  private String startContainer(Task task, TaskHandle taskHandle) {
    if (task.getClusterVolumesCount() > 0 && !taskHandle.cancelled.isDone()) {
      // Outside the lock, because a volume's file server may hang.
      new ClusterVolumeOwner(api).apply(task, need(task));
    }
    taskHandle.starting.lock();
    try {
      if (taskHandle.cancelled.isDone()) {
        throw new EngineException("the task was stopped before its container finished starting");
      }
      String id = need(task);
      // Never start a container twice, even if the first start request got no response.
      boolean fresh = taskHandle.fresh;
      taskHandle.fresh = false;
      if (fresh || containers.inspect(id).isNew()) {
        privileges.check(task); // an earlier run of the daemon may have created the container
        try {
          containers.start(id);
        } catch (ApiException e) {
          if (e.isUnanswered()) {
            throw e;
          }
          InspectedContainer failed = containers.inspect(id);
          throw new EngineException(failed.redact(task, e.text()), failed.unit(task).container());
        }
      }
      taskHandle.started.complete(null);
      directNetworks.attach(task, id);
      return id;
    } finally {
      taskHandle.starting.unlock();
    }
  }

  private Unit started(Task task, InspectedContainer inspectedContainer, List<String> warnings) {
    if (inspectedContainer.isUnhealthy()
        && inspectedContainer.isRunning()
        && keepsUnhealthy(task)) {
      throw EngineException.notYet(inspectedContainer.healthError(task));
    }
    if (inspectedContainer.isUnhealthy()) {
      Exit exit =
          Exit.of(containers.end(task, inspectedContainer), inspectedContainer.healthError(task));
      throw new EngineException(exit.failure(), exit.unit().container());
    }
    Unit unit = inspectedContainer.unit(task);
    if (!inspectedContainer.isRunning() && inspectedContainer.hasHealth()) {
      Exit exit = inspectedContainer.exit(task);
      if (!exit.failure().isEmpty()) {
        throw new EngineException(exit.failure(), unit.container());
      }
    }
    return new Unit(unit.container(), unit.ports(), warnings);
  }

  @Override
  public CompletionStage<TaskCommand> exec(Task task, ExecStart start) {
    return async(() -> execNow(task, start));
  }

  private TaskCommand execNow(Task task, ExecStart start) {
    String id = need(task);
    TaskHandle taskHandle = handles.computeIfAbsent(task.getId(), _ -> new TaskHandle());
    // A task is in state Starting before its container runs.
    boolean isNew = !taskHandle.started.isDone() && containers.inspect(id).isNew();
    if (!start.getMainProcess()) {
      if (isNew) {
        awaitStart(taskHandle);
      }
      return ContainerCommand.start(api, executor, id, start);
    }
    boolean late = ExecLabels.attachesLate(task.getServiceAnnotations());
    if (!(isNew || late) || taskHandle.hasClient.getAndSet(true)) {
      throw new EngineException("another client has attached to the task");
    }
    return ContainerCommand.attach(
        api,
        executor,
        id,
        start,
        () -> {
          if (!late) {
            taskHandle.attached.complete(null);
            awaitStart(taskHandle);
          } else if (!containers.inspect(id).isRunning()) {
            // The engine would keep the connection open for the container's next start.
            throw new EngineException("the task's container is not running");
          }
        },
        () -> stop(task).toCompletableFuture().join());
  }

  private static void awaitStart(TaskHandle taskHandle) {
    if (!happens(taskHandle.started, taskHandle, START_SECONDS_MAX)) {
      throw new EngineException("the task's container did not start");
    }
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    networks.noteRunning(DirectNetworks.forEngine(task));
    CompletableFuture<InspectedContainer> over =
        async(() -> needStarted(task))
            .thenCompose(id ->
                watch.until(
                    task,
                    id,
                    c -> !c.isRunning() || (c.isUnhealthy() && !keepsUnhealthy(task)),
                    () -> directNetworks.restore(task)))
            .whenComplete((container, failure) -> networks.noteEnd(task.getId()));
    return engineCallRunner.then(over, inspectedContainer -> ended(task, inspectedContainer));
  }

  /** A prune while the daemon is stopped removes the container of a job that has finished. */
  private String needStarted(Task task) {
    if (!task.hasJobIteration()) {
      return need(task);
    }
    return find(task.getId())
        .orElseThrow(() -> new EngineException(TaskPhrase.JOB_CONTAINER_REMOVED.text()));
  }

  private static boolean keepsUnhealthy(Task task) {
    return task.getServiceAnnotations().containsLabels(ProjectLabels.KEEP_UNHEALTHY);
  }

  private Exit ended(Task task, InspectedContainer inspectedContainer) {
    Exit exit =
        inspectedContainer.isRunning()
            ? Exit.of(
                containers.end(task, inspectedContainer), inspectedContainer.healthError(task))
            : inspectedContainer.exit(task);
    noteEnded(task);
    // Clean up in the background: clients are routed to the task until its exit is reported. If the
    // cleanup fails, the task's removal repeats it.
    var _ = CompletableFuture.runAsync(networks::removeUnused, executor);
    return exit;
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    handles.computeIfAbsent(task.getId(), id -> new TaskHandle()).cancelled.complete(null);
    return async(() -> {
      Unit unit =
          remoteMounts.during(
              task,
              StopGrace.of(task.getSpec()),
              () -> findAfterPendingCalls(task).map(id -> end(task, id)).orElse(Unit.NONE));
      noteEnded(task);
      networks.noteEnd(task.getId());
      networks.removeUnused(task);
      return unit;
    });
  }

  private void noteEnded(Task task) {
    handles.computeIfAbsent(task.getId(), id -> new TaskHandle()).ended.complete(task);
  }

  /**
   * {@code docker restart} starts a container whose exit may already have been reported. The
   * container would then run beside the task's replacement, on the same volumes.
   */
  private void stopOnceEnded(String taskId, String containerId) {
    TaskHandle handle = handles.get(taskId);
    if (handle != null) {
      var _ = handle.ended.thenAcceptAsync(task -> containers.end(task, containerId), executor);
    }
  }

  private Unit end(Task task, String containerId) {
    return ProxyDrain.appliesTo(task)
        ? new DrainingContainer(containers, networks, containerId).end(task, executor)
        : containers.end(task, containerId);
  }

  /** A start is awaited without a limit, because the container runs once its mounts answer. */
  private Optional<String> findAfterPendingCalls(Task task) {
    TaskHandle taskHandle = handles.computeIfAbsent(task.getId(), id -> new TaskHandle());
    Duration limit = remoteMounts.of(task).isPresent() ? REMOTE_CREATION_WAIT : CREATION_WAIT;
    try {
      if (taskHandle.creating.tryLock(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        taskHandle.creating.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // ends the engine calls that follow
    }
    taskHandle.starting.lock();
    try {
      return find(task.getId());
    } finally {
      taskHandle.starting.unlock();
    }
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    handles.computeIfAbsent(taskId, id -> new TaskHandle()).cancelled.complete(null);
    return async(() -> {
      TaskHandle taskHandle = handles.computeIfAbsent(taskId, id -> new TaskHandle());
      taskHandle.creating.lock();
      taskHandle.starting.lock();
      try {
        // In a conflict, the engine's own agent may run a task with this ID.
        if (swarmModeConflict().isEmpty()) {
          containers.delete(taskId);
        }
        files.remove(taskId);
        networks.noteEnd(taskId);
        networks.removeUnused();
      } finally {
        taskHandle.starting.unlock();
        taskHandle.creating.unlock();
      }
      handles.remove(taskId, taskHandle);
      return null;
    });
  }

  @Override
  public CompletionStage<Void> logAvailable(Task task) {
    return handles
        .computeIfAbsent(task.getId(), id -> new TaskHandle())
        .started
        .minimalCompletionStage();
  }

  @Override
  public void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    LogReader reader = new LogReader(api, subscriber);
    subscriber.onSubscribe(reader.subscription());
    executor.execute(() -> {
      try {
        Optional<InspectedContainer> container =
            find(task.getId()).flatMap(containers::inspectIfExists);
        container.ifPresentOrElse(found -> reader.read(found, options), subscriber::onComplete);
      } catch (ApiException e) {
        subscriber.onError(e);
      }
    });
  }

  @Override
  public CompletionStage<Map<String, UsageReading>> usage(List<Task> tasks) {
    return usageReader.read(tasks);
  }

  @Override
  public CompletionStage<Map<String, String>> health(List<Task> tasks) {
    return usageReader.health(tasks);
  }

  @Override
  public Optional<ImageStore> images() {
    return Optional.of(new DockerImageStore(api, containers, inventory, engineCallRunner, puller));
  }

  @Override
  public Optional<VolumeStore> volumes() {
    return Optional.of(volumeStore);
  }

  private void watchVolumes(Runnable changed) {
    EngineEventReader events =
        new EngineEventReader(
            api,
            DockerVolumeStore.EVENTS,
            changed,
            () -> {},
            event -> (event.path("Type").asText().equals("plugin") ? offerChanged : changed).run());
    Optional.ofNullable(volumeEvents.getAndSet(events)).ifPresent(EngineEventReader::close);
    events.start(executor);
  }

  @Override
  public CompletionStage<List<String>> list() {
    // In a conflict, the containers with this node's ID are the engine's, and must not be removed.
    // The swarm mode is read here too, because an agent lists containers before it describes.
    return async(() ->
        recordSwarmMode(api.get("/info")).isPresent()
            ? List.of()
            : containers.tasksOf(nodeId.get()));
  }

  /** Detects changes that produced no event. */
  void checkContainers() {
    watch.checkAll();
  }

  @Override
  public void close() {
    watch.close();
    nameHolder.close();
    volumeHolder.close();
    Optional.ofNullable(volumeEvents.get()).ifPresent(EngineEventReader::close);
    executor.shutdownNow();
    api.close();
  }

  private Optional<String> find(String taskId) {
    TaskHandle taskHandle = handles.get(taskId);
    if (taskHandle != null && !taskHandle.containerId.isEmpty()) {
      return Optional.of(taskHandle.containerId);
    }
    return containers.find(taskId);
  }

  private String need(Task task) {
    return find(task.getId())
        .orElseThrow(
            () -> new EngineException("the task's container no longer exists in Docker Engine"));
  }

  private <T> CompletableFuture<T> async(Supplier<T> call) {
    return engineCallRunner.run(call);
  }
}
