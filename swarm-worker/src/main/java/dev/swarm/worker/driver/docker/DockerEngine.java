package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.Privilege;
import dev.swarm.core.base.io.Disk;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.host.NodeThreads;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.api.ImagePulls;
import dev.swarm.worker.driver.secret.SecretFiles;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.ImageStore;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.TaskCommand;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.UsageReading;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.support.ExtendedEngine;
import dev.swarm.worker.engine.support.LogCondition;
import dev.swarm.worker.engine.support.MountWaits;
import dev.swarm.worker.network.BridgeFirewall;
import dev.swarm.worker.network.EngineSwarmMode;
import dev.swarm.worker.network.Latecomers;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import dev.swarm.worker.os.MemoryDisk;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs container tasks through the Docker Engine API, on Docker Engine or Podman. Containers carry
 * the same labels as in Docker's swarm mode, which identify them after a restart. Thread-safe.
 */
public final class DockerEngine implements ExtendedEngine {
  /** The environment variable that disables image pulls when set to 1, as in Docker Engine. */
  public static final String PREFER_OFFLINE_IMAGE = "DOCKER_SERVICE_PREFER_OFFLINE_IMAGE";

  private final EngineApi api;
  private final Supplier<String> nodeId;
  private final ExecutorService executor = NodeThreads.executor("docker-engine");
  private final EngineCallRunner calls = new EngineCallRunner(executor);
  private final EngineAvailability availability;
  private final EngineDescriber describer;
  private final RemoteMounts remoteMounts;
  private final TaskContainerClient containers;
  private final TaskHandles handles;
  private final DockerNameHolder nameHolder;
  private final DockerVolumeHolder volumeHolder;
  private final DockerVolumeStore volumeStore;
  private final EngineNetworkManager networks;
  private final DirectNetworkAttacher directNetworks;
  private final ImageInventory inventory;
  private final ImagePuller puller;
  private final Clock clock;
  private final ContainerPreparer preparer;
  private final ContainerLifecycle lifecycle;
  private final DebugContainers debugContainers;
  private final ContainerExec execs;
  private final ContainerUsageReader usageReader;
  private final AtomicReference<@Nullable EngineEventReader> volumeEvents = new AtomicReference<>();
  private volatile Optional<BridgedTaskWatcher> bridgedTasks = Optional.empty();
  private volatile Runnable offerChanged = () -> {};

  /** Creates an engine without privileges or credentials, which stores nothing on disk. */
  public DockerEngine(
      URI engine,
      Supplier<String> nodeId,
      SecretFiles secrets,
      Clock clock,
      boolean preferLocalImages,
      Optional<OwnAddresses> addresses) {
    this(
        engine,
        nodeId,
        secrets,
        clock,
        preferLocalImages,
        addresses,
        ImagePulls.UNWATCHED,
        Optional.empty(),
        Set.of(),
        new MemoryDisk());
  }

  /**
   * Creates an engine.
   *
   * @param engine {@code unix:///path/to/docker.sock}
   * @param nodeId this node's ID, which labels its containers and networks
   * @param secrets where secrets and configs are written for the engine to mount
   * @param preferLocalImages whether to disable image pulls
   * @param addresses this node's addresses on overlay networks, if it supports them
   * @param pulls receives a report of each image pull
   * @param nodeCredentials the credentials with which a failed pull is retried
   * @param allowed the privileges that tasks may have
   * @param pulledImages records the pulled images, so that a clean-up can remove them after a
   *     restart too. Nothing else may write to that disk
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
      Set<Privilege> allowed,
      Disk pulledImages) {
    api = new EngineApi(engine);
    this.nodeId = nodeId;
    AllowedPrivileges privileges = new AllowedPrivileges(allowed);
    SecretMountPreparer files = new SecretMountPreparer(api, secrets);
    EngineDiskMonitor disk = new EngineDiskMonitor();
    this.clock = clock;
    availability = new EngineAvailability(clock);
    describer =
        new EngineDescriber(
            api, calls, nodeId, availability, disk, privileges, addresses.isPresent());
    remoteMounts = new RemoteMounts(describer::lastDescription, availability);
    containers = new TaskContainerClient(api);
    handles = new TaskHandles(containers);
    nameHolder = new DockerNameHolder(api, executor);
    volumeHolder = new DockerVolumeHolder(api, executor);
    volumeStore =
        new DockerVolumeStore(
            api,
            this::watchVolumes,
            Optional.of(new DockerBackupTools(api, executor, clock)),
            Optional.of(nameHolder),
            Optional.of(volumeHolder),
            Optional.of(containers.anonymousVolumes())
                .filter(finder -> "unix".equals(engine.getScheme())));
    networks = new EngineNetworkManager(api, nodeId, addresses.orElse(network -> Optional.empty()));
    directNetworks = new DirectNetworkAttacher(containers, networks);
    inventory = new ImageInventory(api, disk, pulledImages, clock);
    puller =
        new ImagePuller(api, inventory, executor, clock, preferLocalImages, pulls, nodeCredentials);
    preparer =
        new ContainerPreparer(
            handles,
            containers,
            networks,
            puller,
            privileges,
            files,
            new VolumeOptionsMismatchDetector(api),
            new ProjectMountPreparer(volumeStore, containers),
            remoteMounts);
    lifecycle =
        new ContainerLifecycle(
            api,
            executor,
            handles,
            containers,
            networks,
            directNetworks,
            describer,
            privileges,
            files,
            remoteMounts,
            availability);
    debugContainers = new DebugContainers(api, executor, puller, inventory, nodeId);
    execs =
        new ContainerExec(
            api, executor, handles, containers, lifecycle, debugContainers, privileges);
    usageReader = new ContainerUsageReader(api, calls, handles::findContainer);
    lifecycle.watcher().start();
  }

  /**
   * Returns an {@link Engine} that reserves swarm network addresses for standalone containers.
   * Usable until this engine closes.
   */
  public AttachmentEngine attachments(Optional<Latecomers> latecomers) {
    return new AttachmentEngine(api, networks, latecomers, executor);
  }

  /** Sets the receiver of the engine's own swarm mode, which is read with each description. */
  public void onSwarmMode(Consumer<EngineSwarmMode> listener) {
    describer.onSwarmMode(listener);
  }

  /** Sets the disk that records which hooks have run. Nothing else may write to that disk. */
  public void keepHookProgressIn(Disk disk) throws IOException {
    lifecycle.keepHookProgressIn(disk);
  }

  /** Sets the network plugin, which attaches the HTTPS proxy's networks faster than the engine. */
  public void attachDirectlyWith(NetworkPlugin plugin) {
    directNetworks.use(plugin);
  }

  /** Starts closing the tasks' unpublished ports, if the engine does not. Call at most once. */
  public void protectBridgesWith(BridgeFirewall firewall) {
    BridgedTaskWatcher watcher = new BridgedTaskWatcher(api, containers, firewall::protect);
    bridgedTasks = Optional.of(watcher);
    watcher.start(executor);
  }

  @Override
  public boolean runs(TaskSpec spec) {
    return spec.hasContainer();
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return describer.describe();
  }

  @Override
  public void whenOfferChanges(Runnable changed) {
    offerChanged = changed;
    availability.whenChanged(changed);
  }

  @Override
  public void reportMountWaits(MountWaits waits) {
    remoteMounts.reportTo(waits);
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    TaskHandle taskHandle = handles.of(task.getId());
    return calls.run(
        () -> inventory.keepFor(task, () -> prepareNow(task, dependencies, taskHandle)));
  }

  private Unit prepareNow(Task task, Dependencies dependencies, TaskHandle taskHandle) {
    Optional<String> conflict = describer.swarmModeConflict();
    if (conflict.isPresent()) {
      throw new EngineException(conflict.get());
    }
    return preparer.prepare(task, dependencies, taskHandle);
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    return lifecycle.start(task);
  }

  @Override
  public CompletionStage<TaskCommand> exec(Task task, ExecStart start) {
    return calls.run(() -> execs.start(task, start));
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    return lifecycle.await(task);
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return lifecycle.stop(task);
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    return lifecycle.remove(taskId);
  }

  @Override
  public CompletionStage<Void> logAvailable(Task task) {
    return handles.of(task.getId()).started.minimalCompletionStage();
  }

  @Override
  public void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    LogReader reader = new LogReader(api, subscriber);
    subscriber.onSubscribe(reader.subscription());
    executor.execute(() -> {
      try {
        Optional<InspectedContainer> container =
            handles.findContainer(task.getId()).flatMap(containers::inspectIfExists);
        container.ifPresentOrElse(
            found -> reader.read(found, options, clock.now()), subscriber::onComplete);
      } catch (ApiException e) {
        subscriber.onError(e);
      }
    });
  }

  @Override
  public CompletionStage<LogCondition> logCondition(Task task) {
    return calls.run(() ->
        ContainerLogInspector.condition(
            task, handles.findContainer(task.getId()).flatMap(containers::inspectIfExists)));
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
  public CompletionStage<Optional<Set<Integer>>> acceptedPorts(
      Task from, List<Ipv4> addresses, Set<Integer> ports) {
    return calls.run(() ->
        ContainerPortProbe.accepted(
            containers.inspect(handles.requireContainer(from)), addresses, ports));
  }

  @Override
  public Optional<ImageStore> images() {
    return Optional.of(new DockerImageStore(api, containers, inventory, calls, puller));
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
            event -> onVolumeEvent(event, changed));
    Optional.ofNullable(volumeEvents.getAndSet(events)).ifPresent(EngineEventReader::close);
    events.start(executor);
  }

  /** The node's description lists its plugins, and its named volumes that have a device. */
  private void onVolumeEvent(JsonNode event, Runnable volumesChanged) {
    if (event.path("Type").asText().equals("plugin")) {
      offerChanged.run();
      return;
    }
    volumesChanged.run();
    if (Set.of("create", "destroy").contains(event.path("Action").asText())
        && !AnonymousVolumePolicy.isGeneratedName(event.at("/Actor/ID").asText())) {
      offerChanged.run();
    }
  }

  @Override
  public CompletionStage<List<String>> list() {
    // In a conflict, the containers with this node's ID are the engine's, and must not be removed.
    // The swarm mode is read here too, because an agent lists containers before it describes.
    return calls.run(() -> {
      if (describer.recordSwarmMode(api.get("/info")).isPresent()) {
        return List.of();
      }
      debugContainers.removeLeftovers();
      return containers.tasksOf(nodeId.get());
    });
  }

  /** Detects changes that produced no event. */
  void checkContainers() {
    lifecycle.watcher().checkAll();
  }

  @Override
  public void close() {
    lifecycle.watcher().close();
    bridgedTasks.ifPresent(BridgedTaskWatcher::close);
    debugContainers.close();
    nameHolder.close();
    volumeHolder.close();
    Optional.ofNullable(volumeEvents.get()).ifPresent(EngineEventReader::close);
    executor.shutdownNow();
    api.close();
  }
}
