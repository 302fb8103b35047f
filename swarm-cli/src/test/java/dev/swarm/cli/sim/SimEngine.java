package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.cli.sim.outcome.WrittenData;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.v1.VolumeMark;
import dev.swarm.worker.agent.task.KillTimer;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.CsiHost;
import dev.swarm.worker.engine.support.ExtendedEngine;
import dev.swarm.worker.engine.support.MountWaits;
import dev.swarm.worker.network.Places;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated container engine. Its containers survive an agent restart but not a machine crash. It
 * also checks that running containers never exceed the machine's resources.
 *
 * <p>A container's argument says what it does: {@code serve}, {@code start-slowly} (healthy after
 * 30 s), {@code listen-slowly} (listens after 25 s, and has no health check), {@code finish},
 * {@code finish-slowly}, or {@code crash} until the faults end.
 */
final class SimEngine implements ExtendedEngine {
  private static final Duration SLOW_LISTEN = Duration.ofSeconds(25);

  private final Simulation simulation;
  private final SimWorkerHost host;
  private final SimRandom simRandom;
  private final Resources resources;
  private final SimCsiHost plugins;
  private boolean namesRuntime;
  private final TreeMap<String, Instance> containers = new TreeMap<>();

  /** What the tasks have written to each node-local volume. */
  private final Map<String, Set<Container.Write>> volumes = new HashMap<>();

  /** The containers that have written each host path. */
  private final Map<String, Set<Container>> paths = new HashMap<>();

  private final SimVolumeMarks marks =
      new SimVolumeMarks(volumes, new HashMap<>(), new HashMap<>());
  private Runnable changed = () -> {};
  private UnaryOperator<EngineOffer> defect = UnaryOperator.identity();
  private boolean ignoresStops;
  private String prepareWaits = "";
  private CompletableFuture<Void> fileServer = CompletableFuture.completedFuture(VOID);
  private Optional<MountWaits> mountWaits = Optional.empty();
  private long killTimers;

  private enum Phase {
    MAKING,
    CREATED,
    STARTING,
    RUNNING,
    EXITED
  }

  private final class Instance {
    private final Duration created = simulation.elapsed();
    private final CompletableFuture<Unit> healthy = new CompletableFuture<>();
    private final CompletableFuture<Void> launched = new CompletableFuture<>();
    private final Task task;
    private final List<CompletableFuture<Exit>> waiters = new ArrayList<>();
    private Phase phase = Phase.MAKING;
    private Map<String, String> files = Map.of();
    private List<SimCsiHost.Bind> binds = List.of();
    private int exitCode;
    private final boolean unheard;
    private int operation;
    private boolean stopping;
    private boolean lostOwner;
    private Duration launchedAt = Duration.ZERO;
    private @Nullable Container observed; // once it has started

    private Instance(Task task, boolean unheard) {
      this.task = task;
      this.unheard = unheard;
    }

    private Unit unit() {
      return new Unit(
          ContainerStatus.newBuilder()
              .setContainerId("c-" + task.getId())
              .setPid(phase == Phase.RUNNING ? 1000 : 0)
              .setExitCode(exitCode)
              .build(),
          List.of());
    }

    private Container observed() {
      return Objects.requireNonNull(observed);
    }

    private String program() {
      return String.join(" ", task.getSpec().getContainer().getArgsList());
    }

    private boolean passesHealthCheck() {
      return program().equals("start-slowly") && healthy.state() == Future.State.SUCCESS;
    }

    private Duration listensAt() {
      return launchedAt.plus(program().endsWith("-slowly") ? SLOW_LISTEN : Duration.ZERO);
    }

    private boolean listensOn(Ipv4 address) {
      return phase == Phase.RUNNING
          && listensAt().compareTo(simulation.elapsed()) <= 0
          && task.getNetworksList().stream()
              .flatMap(attachment -> attachment.getAddressesList().stream())
              .anyMatch(own -> own.startsWith(address + "/"));
    }

    /** The program {@code hog} is killed unless its service has a memory limit of 1 GiB. */
    private boolean needsMemory() {
      return program().equals("hog")
          && task.getSpec().getResources().getLimits().getMemoryBytes() < 1 << 30;
    }

    private void exit(int code) {
      if (phase == Phase.RUNNING) {
        observed()
            .end(
                switch (code) {
                  case 0 -> Container.End.COMPLETED;
                  case 1 -> Container.End.CRASHED;
                  case 255 -> Container.End.POWER_LOSS;
                  default -> Container.End.STOPPED;
                },
                simulation.elapsed());
        observed().exitedAt(simulation.elapsed());
        healthy.completeExceptionally(
            lostOwner
                ? ownerEnded()
                : new EngineException("the container exited before it was healthy"));
        exitCode = code == 0 && simulation.hasBug(InjectedBug.COMPLETION_LOST) ? 1 : code;
        phase = Phase.EXITED;
        boolean killed = code == 1 && needsMemory();
        Exit exit = Exit.of(unit(), killed ? "a process was OOM-killed (memory limit 1 MiB)" : "");
        if (lostOwner) {
          List.copyOf(waiters).forEach(waiter -> waiter.completeExceptionally(ownerEnded()));
        } else if (!unheard) {
          List.copyOf(waiters).forEach(waiter -> waiter.complete(exit));
        }
        waiters.clear();
        endSidecars(code == 255 ? code : 143);
      }
    }

    private void endSidecars(int code) {
      for (Instance sidecar : List.copyOf(containers.values())) {
        if (sidecar.phase == Phase.RUNNING && sidecar.task.getOwnerTaskId().equals(task.getId())) {
          sidecar.lostOwner = true;
          sidecar.exit(code);
        }
      }
    }

    /** Returns the phase of the container that this one joins; RUNNING if it joins none. */
    private Phase ownerPhase() {
      if (!SidecarInvariant.isSidecar(task.getServiceAnnotations())) {
        return Phase.RUNNING;
      }
      Instance owner = containers.get(task.getOwnerTaskId());
      return owner == null || owner.stopping ? Phase.EXITED : owner.phase;
    }
  }

  SimEngine(Simulation simulation, SimWorkerHost host, SimRandom simRandom) {
    this.simulation = simulation;
    this.host = host;
    this.simRandom = simRandom;
    plugins = new SimCsiHost(simulation, host);
    resources =
        Resources.newBuilder()
            .setNanoCpus((2 + simRandom.below(3)) * 1_000_000_000L)
            .setMemoryBytes((2L + simRandom.below(3)) << 30)
            .build();
    namesRuntime = simRandom.percent(60) || !simulation.has(Feature.ENGINE_NODES);
  }

  private static EngineException ownerEnded() {
    return new EngineException(TaskPhrase.OWNER_ENDED.text());
  }

  Resources resources() {
    return resources;
  }

  /** Whether managers treat the node as a Swarm daemon rather than a Docker Engine. */
  boolean isNative() {
    return namesRuntime;
  }

  Set<String> running() {
    Set<String> ids = new java.util.TreeSet<>();
    containers.forEach((id, container) -> {
      if (container.phase == Phase.RUNNING) {
        ids.add(id);
      }
    });
    return ids;
  }

  boolean listensOn(Ipv4 address) {
    return containers.values().stream().anyMatch(container -> container.listensOn(address));
  }

  /**
   * Whether the task's container has neither passed a health check, nor run or listened for the
   * monitor period.
   */
  boolean wasUnready(String task, boolean mustListen, Duration monitor) {
    Instance container = containers.get(task);
    if (container == null || container.passesHealthCheck()) {
      return false;
    }
    Duration since = mustListen ? container.listensAt() : container.launchedAt;
    return since.plus(monitor).compareTo(simulation.elapsed()) > 0;
  }

  @Override
  public CompletionStage<Map<String, String>> health(List<Task> tasks) {
    Map<String, String> results = new HashMap<>();
    for (Task task : tasks) {
      Instance container = containers.get(task.getId());
      if (simulation.hasBug(InjectedBug.READINESS_GATE_SKIPPED)
          || (container != null
              && container.phase == Phase.RUNNING
              && container.passesHealthCheck())) {
        results.put(task.getId(), "healthy");
      }
    }
    return CompletableFuture.completedStage(results);
  }

  /** A container that listens does so on all ports. */
  @Override
  public CompletionStage<Optional<Set<Integer>>> acceptedPorts(
      Task from, List<Ipv4> addresses, Set<Integer> ports) {
    boolean listens =
        simulation.hosts().stream()
            .anyMatch(other -> addresses.stream().anyMatch(other.engine()::listensOn));
    return CompletableFuture.completedStage(Optional.of(listens ? ports : Set.of()));
  }

  SimCsiHost plugins() {
    return plugins;
  }

  @Override
  public Optional<CsiHost> csi() {
    return Optional.<CsiHost>of(plugins)
        .filter(_ -> isNative() && simulation.has(Feature.CLUSTER_VOLUMES));
  }

  /** Returns the running containers' mounts of cluster volumes. */
  Stream<SimCsiHost.Bind> binds() {
    return containers.values().stream()
        .filter(one -> one.phase == Phase.RUNNING)
        .flatMap(one -> one.binds.stream());
  }

  Set<String> tasks() {
    return containers.keySet();
  }

  boolean has(String task) {
    return containers.containsKey(task);
  }

  List<String> completed() {
    return containers.values().stream()
        .filter(one -> one.phase == Phase.EXITED && one.exitCode == 0)
        .map(one -> one.task.getId())
        .toList();
  }

  Optional<Task> inSlotOf(Task task) {
    return containers.values().stream()
        .filter(container -> container.phase == Phase.RUNNING)
        .map(container -> container.task)
        .filter(other -> other.getServiceId().equals(task.getServiceId()))
        .filter(other -> other.getOwnerTaskId().equals(task.getOwnerTaskId()))
        .filter(other -> other.getSlot() == task.getSlot() && !other.getId().equals(task.getId()))
        .findFirst();
  }

  Map<String, Set<Container.Write>> data() {
    return volumes;
  }

  /** A disk's software, volumes and marks at one time. */
  record Image(
      Duration at,
      boolean isNative,
      Map<String, Set<Container.Write>> volumes,
      Map<String, VolumeMark> marks,
      Map<String, Long> unfinished,
      Map<String, Set<Container>> paths) {}

  Image image() {
    Map<String, Set<Container.Write>> copy = new HashMap<>();
    volumes.forEach((name, writes) -> copy.put(name, Set.copyOf(writes)));
    return new Image(
        simulation.elapsed(),
        namesRuntime,
        copy,
        Map.copyOf(marks.marks()),
        Map.copyOf(marks.unfinished()),
        Map.copyOf(paths));
  }

  /** Replaces the disk's contents. */
  void load(Image image) {
    volumes.forEach((name, writes) ->
        writes.stream()
            .filter(write -> !image.volumes().getOrDefault(name, Set.of()).contains(write))
            .forEach(write -> noteLoss(write, image)));
    volumes.clear();
    image.volumes().forEach((name, writes) -> volumes.put(name, new HashSet<>(writes)));
    marks.marks().clear();
    marks.marks().putAll(image.marks());
    marks.unfinished().clear();
    marks.unfinished().putAll(image.unfinished());
    paths.clear();
    paths.putAll(image.paths());
    namesRuntime = image.isNative();
  }

  private void noteLoss(Container.Write write, Image image) {
    simulation.history().reverted(write, image.at());
    boolean mounted =
        simulation.invariants().newest().services().stream()
            .anyMatch(service -> Mounts.mayMount(service.spec().getTask(), write.volume()));
    boolean survives =
        simulation.hosts().stream()
            .map(SimWorkerHost::engine)
            .filter(other -> other != this)
            .anyMatch(other -> other.data().getOrDefault(write.volume(), Set.of()).contains(write));
    if (!mounted && !survives) {
      simulation.history().lostWhileUnused(write);
    }
  }

  SimVolumeMarks marks() {
    return marks;
  }

  /** Replaces or removes a volume and its mark, and makes the agent look at the volumes. */
  void setVolume(String name, @Nullable Set<Container.Write> writes, @Nullable VolumeMark mark) {
    volumes.compute(name, (_, _) -> writes);
    marks.marks().compute(name, (_, _) -> mark);
    marks.unfinished().keySet().retainAll(volumes.keySet());
    changed.run();
  }

  void markUnfinished(String name, long attempt) {
    volumes.putIfAbsent(name, new HashSet<>());
    marks.unfinished().put(name, attempt);
    changed.run();
  }

  @Override
  public void whenOfferChanges(Runnable listener) {
    changed = listener;
  }

  /** Changes what the node reports about itself, for example by adding a condition. */
  void setDefect(UnaryOperator<EngineOffer> report) {
    defect = report;
    changed.run();
  }

  void disablePlugins(Duration length) {
    plugins.disable();
    changed.run();
    simulation
        .time()
        .after(
            length,
            () -> {
              plugins.enable();
              changed.run();
            });
  }

  /** Makes new tasks wait with this error, as a guard on the node can. Empty ends the wait. */
  void delayTasks(String error) {
    prepareWaits = error;
  }

  /** Makes the creation of each container with a mount hang. Returns the action that ends this. */
  Runnable hangMounts() {
    CompletableFuture<Void> hanging = new CompletableFuture<>();
    fileServer = hanging;
    return () -> hanging.complete(VOID);
  }

  @Override
  public void reportMountWaits(MountWaits waits) {
    mountWaits = Optional.of(waits);
  }

  /** Makes the requests to stop a container hang, until {@link #killContainers}. */
  void ignoreStops() {
    ignoresStops = true;
  }

  /** Kills all containers, as an operator on the node can. */
  void killContainers() {
    ignoresStops = false;
    containers.values().forEach(container -> container.exit(137));
  }

  /** Like the real timer, survives the agent, and is replaced by the next call. */
  void setKillTimer(List<KillTimer.Kill> kills) {
    long timer = ++killTimers;
    for (KillTimer.Kill kill : kills) {
      Instance container = containers.get(kill.taskId());
      Runnable end =
          () -> {
            if (timer == killTimers && container != null) {
              container.exit(137);
            }
          };
      simulation.time().after(kill.delay().isNegative() ? Duration.ZERO : kill.delay(), end);
    }
  }

  boolean hasData(String volume) {
    return !volumes.getOrDefault(volume, Set.of()).isEmpty();
  }

  /** Like Docker Engine, creates the volumes that do not exist. */
  private void read(Instance container) {
    for (SimCsiHost.Bind bind : container.binds) {
      simulation.disks().invariant().started(bind);
      container.observed().read(bind.diskId(), bind.contents());
    }
    mounted(container.task)
        .forEach(name ->
            container.observed().read(name, volumes.computeIfAbsent(name, _ -> new HashSet<>())));
  }

  boolean hasPath(String path) {
    return paths.keySet().stream().anyMatch(written -> written.startsWith(path));
  }

  private void writePaths(Instance container) {
    for (String path : SimHostPaths.written(container.task.getSpec()).toList()) {
      Set<Container> writers = new HashSet<>(paths.getOrDefault(path, Set.of()));
      container.observed().foundInPath(path, writers);
      writers.add(container.observed());
      paths.put(path, writers);
    }
  }

  private void write(Instance container) {
    // A write to a detached disk fails.
    container.binds.stream()
        .filter(SimCsiHost.Bind::writes)
        .flatMap(bind -> bind.staged().stream())
        .filter(staged -> !staged.stale)
        .forEach(staged ->
            staged.disk.writes.add(
                simulation
                    .history()
                    .wrote(container.observed(), staged.disk.id, simulation.elapsed())));
    Mounts.written(container.task.getSpec())
        .filter(Mounts::isLocalVolume)
        .map(mount -> Mounts.source(mount, container.task))
        .forEach(name ->
            volumes
                .computeIfAbsent(name, _ -> new HashSet<>())
                .add(simulation.history().wrote(container.observed(), name, simulation.elapsed())));
  }

  boolean isInUse(String volume) {
    return containers.values().stream()
        .anyMatch(one -> one.phase == Phase.RUNNING && mounted(one.task).contains(volume));
  }

  private static List<String> mounted(Task task) {
    return Mounts.localVolumes(task.getSpec()).map(mount -> Mounts.source(mount, task)).toList();
  }

  /** Whether a container is about to become healthy or to exit. */
  boolean isBusy() {
    return containers.values().stream()
        .anyMatch(one ->
            one.phase == Phase.RUNNING
                && (one.stopping || !one.healthy.isDone() || one.program().startsWith("finish")));
  }

  void crash() {
    containers.values().forEach(container -> container.waiters.clear());
    restart();
  }

  /** Ends all containers and the plugins' mounts. */
  void restart() {
    plugins.restart();
    for (Instance container : containers.values()) {
      container.operation++;
      container.exit(255);
    }
    containers.values().removeIf(container -> container.phase == Phase.MAKING);
    containers.values().stream()
        .filter(container -> container.phase == Phase.STARTING)
        .forEach(container -> container.phase = Phase.CREATED);
  }

  private <T> CompletionStage<T> later(Duration delay, java.util.function.Supplier<T> result) {
    CompletableFuture<T> stage = new CompletableFuture<>();
    simulation
        .time()
        .after(
            delay,
            () -> {
              try {
                stage.complete(result.get());
              } catch (EngineException refused) {
                stage.completeExceptionally(refused);
              }
            });
    return stage;
  }

  @Override
  public boolean runs(TaskSpec spec) {
    return spec.hasContainer();
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    EngineDescription.Builder engine = EngineDescription.newBuilder().setEngineVersion("1");
    if (namesRuntime) {
      engine.addPlugins(
          PluginDescription.newBuilder().setType(Node.RUNTIME_PLUGIN).setName("container"));
      engine.putSharedMounts(WrittenData.SHARED_MOUNT, true);
    }
    if (simulation.has(Feature.NETWORKS)) {
      engine.addPlugins(
          PluginDescription.newBuilder()
              .setType(Node.NETWORK_PLUGIN)
              .setName(Node.OVERLAY_AS_TOLD));
      engine.addPluginsBuilder().setType(Node.NETWORK_PLUGIN).setName(Node.OVERLAY_ENCRYPTION);
      engine.addPluginsBuilder().setType("Log").setName("json-file");
    }
    EngineOffer offer =
        new EngineOffer(
            Platform.newBuilder().setOs("linux").setArchitecture("x86_64").build(),
            resources,
            engine.build());
    return later(simRandom.millis(0, 10), () -> defect.apply(offer));
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    Instance known = containers.get(task.getId());
    if (known != null && known.phase != Phase.MAKING) {
      return CompletableFuture.completedStage(Unit.NONE);
    }
    if (!fileServer.isDone() && task.getSpec().getContainer().getMountsCount() > 0) {
      String volume = task.getSpec().getContainer().getMounts(0).getSource();
      MountWaits.Call call = mountWaits.orElseThrow().begin(task.getId(), "volume " + volume);
      return fileServer.thenRun(() -> call.end(true)).thenCompose(_ -> prepare(task, dependencies));
    }
    if (!prepareWaits.isEmpty()) {
      return CompletableFuture.failedStage(EngineException.notYet(prepareWaits));
    }
    Places.missing(task, host.dataPlane().applied())
        .ifPresent(network ->
            simulation.reportViolation(
                "task %s is made on %s before network %s knows it there"
                    .formatted(task.getId(), host, network)));
    Instance made = new Instance(task, simulation.hasBug(InjectedBug.UNHEARD_END));
    made.files = HeldFiles.of(task, dependencies);
    SimSecretDriver.check(simulation, task, made.files);
    containers.put(task.getId(), made);
    boolean fails = simulation.tasksFail() && simRandom.oneIn(20);
    Duration pull = simRandom.percent(80) ? simRandom.millis(2, 50) : simRandom.millis(50, 4000);
    return later(
        pull,
        () -> {
          if (containers.get(task.getId()) != made || made.operation > 0) {
            throw new EngineException("the task was stopped");
          }
          if (fails) {
            containers.remove(task.getId());
            simulation.history().failedToStart(task, simulation.elapsed());
            throw new EngineException("no such image");
          }
          made.phase = Phase.CREATED;
          mounted(task).forEach(name -> volumes.putIfAbsent(name, new HashSet<>()));
          return Unit.NONE;
        });
  }

  // Null is the only value of Void.
  @SuppressWarnings("NullAway")
  private static final @Nullable Void VOID = null;

  @Override
  public CompletionStage<Unit> start(Task task) {
    Instance container = containers.get(task.getId());
    if (container == null) {
      return CompletableFuture.failedStage(new EngineException("no such container"));
    }
    if (container.phase == Phase.RUNNING || container.phase == Phase.EXITED) {
      return container.healthy.thenApply(_ -> container.unit());
    }
    if (container.ownerPhase() == Phase.EXITED) {
      return CompletableFuture.failedStage(ownerEnded());
    }
    if (container.ownerPhase() != Phase.RUNNING) {
      return startAfterOwner(container);
    }
    simulation.invariants().overlaps().starting(task, host, stopping());
    container.phase = Phase.STARTING;
    container.stopping = false;
    container.binds = plugins.bind(container.task);
    int operation = ++container.operation;
    boolean fails = simulation.tasksFail() && simRandom.oneIn(25);
    return later(
            simRandom.millis(2, 300),
            () -> {
              if (container.operation != operation) {
                throw new EngineException("the task was stopped");
              }
              if (container.ownerPhase() != Phase.RUNNING) {
                container.phase = Phase.CREATED;
                throw ownerEnded();
              }
              if (fails) {
                container.phase = Phase.CREATED;
                simulation.history().failedToStart(task, simulation.elapsed());
                throw new EngineException("starting container failed");
              }
              container.phase = Phase.RUNNING;
              container.launchedAt = simulation.elapsed();
              checkCapacity();
              simulation.invariants().overlaps().started(task);
              container.observed =
                  simulation
                      .history()
                      .started(task, host.toString(), container.created, simulation.elapsed());
              container.observed().holds(container.files);
              simulation.note(container.observed() + " starts");
              if (!isNative()) {
                simulation.history().ranWithoutDaemon(container.observed());
              }
              read(container);
              write(container);
              writePaths(container);
              if (Mounts.Kind.of(task.getSpec()).isLocal()) {
                simulation.invariants().volumes().started(task, host);
              }
              new AtMostOneTaskInvariant(simulation).started(task, host);
              container.launched.complete(VOID);
              scheduleExit(container);
              simulation
                  .time()
                  .after(
                      Duration.ofSeconds(container.program().equals("start-slowly") ? 30 : 0),
                      () -> becomeHealthy(container));
              return container.healthy;
            })
        .thenCompose(healthy -> healthy);
  }

  private CompletionStage<Unit> startAfterOwner(Instance sidecar) {
    int operation = ++sidecar.operation;
    return later(
            Duration.ofMillis(200),
            () -> {
              if (sidecar.operation != operation) {
                throw new EngineException("the task was stopped");
              }
              return sidecar.task;
            })
        .thenCompose(this::start);
  }

  private void becomeHealthy(Instance container) {
    if (container.healthy.complete(container.unit())) {
      container.observed().becameHealthy(simulation.elapsed());
    }
  }

  private List<Task> stopping() {
    return containers.values().stream()
        .filter(container -> container.phase == Phase.RUNNING && container.stopping)
        .map(container -> container.task)
        .toList();
  }

  private void scheduleExit(Instance container) {
    String command = container.program();
    if (simulation.faults().fails(container.task)) {
      simulation.time().after(simRandom.millis(50, 900), () -> container.exit(1));
    } else if (command.contains("finish")
        || (container.task.hasJobIteration() && !simulation.faultsAreOn())) {
      simulation
          .time()
          .after(
              simRandom.millis(500, command.equals("finish-slowly") ? 45_000 : 8000),
              () -> container.exit(0));
    } else if ((command.contains("crash") || container.needsMemory()) && simulation.faultsAreOn()) {
      simulation.time().after(simRandom.millis(50, 900), () -> container.exit(1));
    } else if (simulation.tasksFail() && simRandom.percent(40)) {
      int code = simRandom.oneIn(4) ? 0 : 1;
      simulation
          .time()
          .after(
              simRandom.millis(20, 20_000),
              () -> {
                if (simulation.tasksFail()) {
                  container.exit(code);
                }
              });
    }
  }

  private void checkCapacity() {
    long nanoCpus = 0;
    long memoryBytes = 0;
    Set<Integer> ports = new HashSet<>();
    for (Instance container : containers.values()) {
      if (container.phase != Phase.RUNNING) {
        continue;
      }
      Resources reserved = container.task.getSpec().getResources().getReservations();
      nanoCpus += reserved.getNanoCpus();
      memoryBytes += reserved.getMemoryBytes();
      for (PortConfig port : container.task.getEndpoint().getPortsList()) {
        if (NodeCapacityInvariant.isFixedHostPort(port) && !ports.add(port.getPublishedPort())) {
          simulation.reportViolation(
              "two programs have port " + port.getPublishedPort() + " on " + host);
        }
      }
    }
    if (nanoCpus > resources.getNanoCpus() || memoryBytes > resources.getMemoryBytes()) {
      simulation.reportViolation(
          "programs on %s take %d nanoCpus of %d and %d bytes of %d"
              .formatted(
                  host,
                  nanoCpus,
                  resources.getNanoCpus(),
                  memoryBytes,
                  resources.getMemoryBytes()));
    }
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    Instance container = containers.get(task.getId());
    if (container == null
        || (container.phase != Phase.RUNNING && container.phase != Phase.EXITED)) {
      return CompletableFuture.failedStage(new EngineException("no such program"));
    }
    if (container.lostOwner) {
      return CompletableFuture.failedStage(ownerEnded());
    }
    if (container.phase == Phase.EXITED) {
      return CompletableFuture.completedStage(Exit.of(container.unit(), ""));
    }
    CompletableFuture<Exit> waiter = new CompletableFuture<>();
    container.waiters.add(waiter);
    return waiter;
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    Instance container = containers.get(task.getId());
    if (container == null) {
      return later(simRandom.millis(0, 5), () -> Unit.NONE);
    }
    container.operation++;
    container.stopping = true;
    if (container.phase == Phase.RUNNING) {
      simulation.note(container.observed() + " gets a stop signal");
      container.observed().end(Container.End.STOPPED, simulation.elapsed());
      write(container);
    }
    if (ignoresStops && container.phase == Phase.RUNNING) {
      return await(task).thenApply(_ -> container.unit());
    }
    if (simulation.has(Feature.ENGINES_FAIL) && simulation.faultsAreOn() && simRandom.oneIn(20)) {
      return later(
          simRandom.millis(1, 500),
          () -> {
            throw new EngineException("the engine does not answer");
          });
    }
    Duration grace = shutdownTime(container);
    if (simulation.hasBug(InjectedBug.EARLY_STOP_REPLY)) {
      simulation.time().after(grace, () -> container.exit(143));
      return CompletableFuture.completedStage(container.unit());
    }
    return later(
        grace,
        () -> {
          container.exit(143);
          return container.unit();
        });
  }

  private Duration shutdownTime(Instance container) {
    if (simulation.has(Feature.SLOW_SHUTDOWNS)
        && container.phase == Phase.RUNNING
        && simRandom.oneIn(3)) {
      ContainerSpec spec = container.task.getSpec().getContainer();
      long graceMillis =
          spec.hasStopGracePeriod() ? spec.getStopGracePeriod().getSeconds() * 1000 : 10_000;
      return simRandom.oneIn(3)
          ? Duration.ofMillis(graceMillis)
          : simRandom.millis(5000, Math.min(graceMillis, 20_000));
    }
    return simRandom.percent(80) ? simRandom.millis(2, 100) : simRandom.millis(100, 5000);
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    Instance container = containers.get(taskId);
    if (container != null) {
      container.operation++;
    }
    return later(
        simRandom.millis(1, 50),
        () -> {
          Instance gone = containers.remove(taskId);
          if (gone != null) {
            gone.exit(137);
          }
          return VOID;
        });
  }

  @Override
  public CompletionStage<Void> logAvailable(Task task) {
    Instance container = containers.get(task.getId());
    return container == null ? new CompletableFuture<>() : container.launched;
  }

  @Override
  public void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {}

  @Override
  public CompletionStage<List<String>> list() {
    return later(simRandom.millis(0, 20), () -> List.copyOf(containers.keySet()));
  }

  @Override
  public void close() {}
}
