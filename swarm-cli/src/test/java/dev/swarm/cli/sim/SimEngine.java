package dev.swarm.cli.sim;

import dev.swarm.core.model.Node;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.network.Places;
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
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * A simulated container engine. Its containers survive an agent restart but not a machine crash. It
 * also checks that running containers never exceed the machine's resources.
 */
final class SimEngine implements Engine {
  private final Simulation simulation;
  private final SimWorkerHost host;
  private final SimRandom simRandom;
  private final Resources resources;
  private final boolean namesRuntime;
  private final TreeMap<String, Container> containers = new TreeMap<>();

  /** What the tasks have written to each node-local volume. */
  private final Map<String, Set<String>> volumes = new HashMap<>();

  private enum Phase {
    MAKING,
    CREATED,
    STARTING,
    RUNNING,
    EXITED
  }

  private static final class Container {
    private final Task task;
    private final List<CompletableFuture<Exit>> waiters = new ArrayList<>();
    private Phase phase = Phase.MAKING;
    private int exitCode;
    private final boolean unheard;
    private int operation;
    private boolean stopping;

    private Container(Task task, boolean unheard) {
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

    private void exit(int code) {
      if (phase == Phase.RUNNING) {
        exitCode = code;
        phase = Phase.EXITED;
        Exit exit = Exit.of(unit(), "");
        if (!unheard) {
          List.copyOf(waiters).forEach(waiter -> waiter.complete(exit));
        }
        waiters.clear();
      }
    }
  }

  SimEngine(Simulation simulation, SimWorkerHost host, SimRandom simRandom) {
    this.simulation = simulation;
    this.host = host;
    this.simRandom = simRandom;
    resources =
        Resources.newBuilder()
            .setNanoCpus((2 + simRandom.below(3)) * 1_000_000_000L)
            .setMemoryBytes((2L + simRandom.below(3)) << 30)
            .build();
    namesRuntime = simRandom.percent(70);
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
    containers.forEach(
        (id, container) -> {
          if (container.phase == Phase.RUNNING) {
            ids.add(id);
          }
        });
    return ids;
  }

  Optional<Task> inSlotOf(Task task) {
    return containers.values().stream()
        .filter(container -> container.phase == Phase.RUNNING)
        .map(container -> container.task)
        .filter(other -> other.getServiceId().equals(task.getServiceId()))
        .filter(other -> other.getSlot() == task.getSlot() && !other.getId().equals(task.getId()))
        .findFirst();
  }

  Map<String, Set<String>> written() {
    return volumes;
  }

  private void write(Task task, String event) {
    if (StatefulSpecGenerator.Kind.of(task.getSpec()).isLocal()) {
      mounted(task)
          .forEach(
              name ->
                  volumes
                      .computeIfAbsent(name, _ -> new HashSet<>())
                      .add(task.getId() + " " + event));
    }
  }

  boolean isInUse(String volume) {
    return containers.values().stream()
        .anyMatch(one -> one.phase == Phase.RUNNING && mounted(one.task).contains(volume));
  }

  /** Returns the sources of the task's mounts, as an engine resolves them. */
  static List<String> mounted(Task task) {
    String slot = task.getSlot() == 0 ? task.getNodeId() : Long.toString(task.getSlot());
    return task.getSpec().getContainer().getMountsList().stream()
        .map(mount -> mount.getSource().replace("{{.Task.Slot}}", slot))
        .toList();
  }

  void crash() {
    for (Container container : containers.values()) {
      container.operation++;
      container.waiters.clear();
      container.exit(137);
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
    }
    if (simulation.networks().isPresent()) {
      engine.addPlugins(
          PluginDescription.newBuilder()
              .setType(Node.NETWORK_PLUGIN)
              .setName(Node.OVERLAY_AS_TOLD));
    }
    EngineOffer offer =
        new EngineOffer(
            Platform.newBuilder().setOs("linux").setArchitecture("x86_64").build(),
            resources,
            engine.build());
    return later(simRandom.millis(0, 10), () -> offer);
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    Container known = containers.get(task.getId());
    if (known != null && known.phase != Phase.MAKING) {
      return CompletableFuture.completedStage(Unit.NONE);
    }
    Places.missing(task, host.dataPlane().applied())
        .ifPresent(
            network ->
                simulation.reportViolation(
                    "task %s is made on %s before network %s knows it there"
                        .formatted(task.getId(), host, network)));
    Container made = new Container(task, simulation.hasBug(InjectedBug.UNHEARD_END));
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
            throw new EngineException("no such image");
          }
          made.phase = Phase.CREATED;
          return Unit.NONE;
        });
  }

  // Null is the only value of Void.
  @SuppressWarnings("NullAway")
  private static final @Nullable Void VOID = null;

  @Override
  public CompletionStage<Unit> start(Task task) {
    Container container = containers.get(task.getId());
    if (container == null) {
      return CompletableFuture.failedStage(new EngineException("no such container"));
    }
    if (container.phase == Phase.RUNNING || container.phase == Phase.EXITED) {
      return CompletableFuture.completedStage(container.unit());
    }
    simulation.invariants().overlaps().starting(task, host, stopping());
    container.phase = Phase.STARTING;
    int operation = ++container.operation;
    boolean fails = simulation.tasksFail() && simRandom.oneIn(25);
    return later(
        simRandom.millis(2, 300),
        () -> {
          if (container.operation != operation) {
            throw new EngineException("the task was stopped");
          }
          if (fails) {
            container.phase = Phase.CREATED;
            throw new EngineException("starting container failed");
          }
          container.phase = Phase.RUNNING;
          checkCapacity();
          write(task, "start");
          if (StatefulSpecGenerator.Kind.of(task.getSpec()).isLocal()) {
            simulation.invariants().volumes().started(task, host);
          }
          simulation.atMostOneTaskInvariant().ifPresent(law -> law.started(task, host));
          scheduleExit(container);
          return container.unit();
        });
  }

  private List<Task> stopping() {
    return containers.values().stream()
        .filter(container -> container.phase == Phase.RUNNING && container.stopping)
        .map(container -> container.task)
        .toList();
  }

  private void scheduleExit(Container container) {
    String command = container.task.getSpec().getContainer().getCommandList().toString();
    if (command.contains("finish")) {
      simulation.time().after(simRandom.millis(500, 8000), () -> container.exit(0));
    } else if (command.contains("crash") && simulation.faultsAreOn()) {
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
    for (Container container : containers.values()) {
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
    Container container = containers.get(task.getId());
    if (container == null
        || (container.phase != Phase.RUNNING && container.phase != Phase.EXITED)) {
      return CompletableFuture.failedStage(new EngineException("no such program"));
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
    Container container = containers.get(task.getId());
    if (container == null) {
      return later(simRandom.millis(0, 5), () -> Unit.NONE);
    }
    container.operation++;
    container.stopping = true;
    if (container.phase == Phase.RUNNING) {
      write(task, "stop");
    }
    if (simulation.faults().enginesFail() && simulation.faultsAreOn() && simRandom.oneIn(20)) {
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

  private Duration shutdownTime(Container container) {
    if (simulation.faults().slowShutdowns()
        && container.phase == Phase.RUNNING
        && simRandom.oneIn(3)) {
      return simRandom.oneIn(3) ? StatefulSpecGenerator.STOP_GRACE : simRandom.millis(5000, 20_000);
    }
    return simRandom.percent(80) ? simRandom.millis(2, 100) : simRandom.millis(100, 5000);
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    Container container = containers.get(taskId);
    if (container != null) {
      container.operation++;
    }
    return later(
        simRandom.millis(1, 50),
        () -> {
          Container gone = containers.remove(taskId);
          if (gone != null) {
            gone.exit(137);
          }
          return VOID;
        });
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
