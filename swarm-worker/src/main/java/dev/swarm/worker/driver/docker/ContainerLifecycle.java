package dev.swarm.worker.driver.docker;

import dev.swarm.core.base.io.Disk;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.ProxyDrain;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.core.model.spec.StopGrace;
import dev.swarm.core.network.route.DirectNetworks;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts, awaits, stops and removes the tasks' containers. Thread-safe. */
final class ContainerLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerLifecycle.class);
  private static final long CLIENT_SECONDS_MAX = 120;

  /** How long a stop waits for the creation of a container, which may be filling a volume. */
  private static final Duration CREATION_WAIT = Duration.ofMinutes(2);

  /** The same if a mount may hang. The container never starts, so its replacement need not wait. */
  private static final Duration REMOTE_CREATION_WAIT = Duration.ofSeconds(3);

  private final EngineApi api;
  private final ExecutorService executor;
  private final TaskHandles handles;
  private final TaskContainerClient containers;
  private final EngineNetworkManager networks;
  private final DirectNetworkAttacher directNetworks;
  private final EngineDescriber describer;
  private final AllowedPrivileges privileges;
  private final SecretMountPreparer files;
  private final RemoteMounts remoteMounts;
  private final EngineCallRunner calls;
  private final ContainerStateWatcher watch;
  private final SidecarSupervisor sidecars;
  private final PreStartHooks preStartHooks;
  private final ExecHooks hooks;
  private final PublishedPortRedirect ports;

  ContainerLifecycle(
      EngineApi api,
      ExecutorService executor,
      TaskHandles handles,
      TaskContainerClient containers,
      EngineNetworkManager networks,
      DirectNetworkAttacher directNetworks,
      EngineDescriber describer,
      AllowedPrivileges privileges,
      SecretMountPreparer files,
      RemoteMounts remoteMounts,
      EngineAvailability availability) {
    this.api = api;
    this.executor = executor;
    this.handles = handles;
    this.containers = containers;
    this.networks = networks;
    this.directNetworks = directNetworks;
    this.describer = describer;
    this.privileges = privileges;
    this.files = files;
    this.remoteMounts = remoteMounts;
    calls = new EngineCallRunner(executor);
    watch =
        new ContainerStateWatcher(
            api, containers, availability, executor, this::isStopping, this::killOnceEnded);
    sidecars = new SidecarSupervisor(handles, containers, watch, calls, this::endWithOwner);
    ports = new PublishedPortRedirect(executor);
    preStartHooks = new PreStartHooks(api, containers);
    hooks = new ExecHooks(api, executor, containers, privileges, new HookProgress());
  }

  void keepHookProgressIn(Disk disk) throws IOException {
    hooks.progress().keepIn(disk);
  }

  /** Returns the watcher of the containers' states, which the caller starts and closes. */
  ContainerStateWatcher watcher() {
    return watch;
  }

  CompletionStage<Unit> start(Task task) {
    TaskHandle taskHandle = handles.of(task.getId());
    CompletableFuture<InspectedContainer> settled =
        calls
            .run(() -> startNow(task, taskHandle))
            .thenCompose(id -> sidecars.whileOwnerRuns(task, id, settled(task, id, taskHandle)));
    return calls.then(settled, inspectedContainer -> started(task, inspectedContainer, taskHandle));
  }

  /** Completes once the container has run its hooks and passed or failed its health check. */
  private CompletableFuture<InspectedContainer> settled(
      Task task, String id, TaskHandle taskHandle) {
    if (!LifecycleHooks.anyIn(task.getSpec().getContainer())) {
      taskHandle.joinable.complete(null);
      return untilSettled(task, id, taskHandle);
    }
    return calls
        .run(() -> {
          preStartHooks.remove(task);
          hooks.postStart(task, id, taskHandle);
          taskHandle.joinable.complete(null);
          return id;
        })
        .thenCompose(_ -> untilSettled(task, id, taskHandle));
  }

  /** A host-mode port is open before the task is healthy, so its redirect must not wait. */
  private CompletableFuture<InspectedContainer> untilSettled(
      Task task, String id, TaskHandle taskHandle) {
    return watch.until(
        task, id, ContainerLifecycle::isSettled, now -> ports.apply(task, now, taskHandle));
  }

  private static boolean isSettled(InspectedContainer container) {
    return !container.isRunning() || container.isSettled();
  }

  private String startNow(Task task, TaskHandle taskHandle) {
    if (ExecLabels.awaitsClient(task.getServiceAnnotations())
        && !ExecLabels.attachesLate(task.getServiceAnnotations())
        && containers.inspect(handles.requireContainer(task)).isNew()
        && !taskHandle.happens(taskHandle.attached, CLIENT_SECONDS_MAX)) {
      throw new EngineException("the container was not started, because no client attached to it");
    }
    sidecars.awaitOwnerStart(task, taskHandle);
    if (PreStartHooks.anyIn(task) && containers.inspect(handles.requireContainer(task)).isNew()) {
      privileges.check(task);
      setVolumeOwners(task, taskHandle);
      preStartHooks.run(task, taskHandle);
    }
    return remoteMounts.during(task, Duration.ZERO, () -> startContainer(task, taskHandle));
  }

  /** Must run outside the lock, because a volume's file server may hang. */
  private void setVolumeOwners(Task task, TaskHandle taskHandle) {
    if (task.getClusterVolumesCount() > 0 && !taskHandle.cancelled.isDone()) {
      new ClusterVolumeOwner(api).apply(task, handles.requireContainer(task));
    }
  }

  private String startContainer(Task task, TaskHandle taskHandle) {
    setVolumeOwners(task, taskHandle);
    taskHandle.starting.lock();
    try {
      if (taskHandle.cancelled.isDone()) {
        throw new EngineException("the task was stopped before its container finished starting");
      }
      String id = handles.requireContainer(task);
      // Never start a container twice, even if the first start request got no response.
      boolean fresh = taskHandle.fresh;
      taskHandle.fresh = false;
      if (fresh || containers.inspect(id).isNew()) {
        privileges.check(task); // an earlier run of the daemon may have created the container
        taskHandle.expectsStartEvent.set(true);
        try {
          containers.start(id);
        } catch (ApiException e) {
          if (e.isUnanswered()) {
            throw e;
          }
          InspectedContainer failed = containers.inspect(id);
          String error =
              sidecars.lacksOwner(task, failed)
                  ? TaskPhrase.OWNER_ENDED.text()
                  : failed.redact(task, e.text());
          throw new EngineException(error, failed.unit(task).container());
        }
      }
      taskHandle.started.complete(null);
      directNetworks.attach(task, id);
      return id;
    } finally {
      taskHandle.starting.unlock();
    }
  }

  private Unit started(Task task, InspectedContainer inspectedContainer, TaskHandle taskHandle) {
    ports.apply(task, inspectedContainer, taskHandle);
    if (inspectedContainer.isUnhealthy()
        && inspectedContainer.isRunning()
        && SlowStart.isAllowed(task.getServiceAnnotations(), task.getSpec())) {
      throw EngineException.notYet(inspectedContainer.healthError(task));
    }
    if (inspectedContainer.isUnhealthy()) {
      Exit exit = endUnhealthy(task, inspectedContainer);
      throw new EngineException(exit.failure(), exit.unit().container());
    }
    Unit unit = inspectedContainer.unit(task);
    if (!inspectedContainer.isRunning() && inspectedContainer.hasHealth()) {
      Exit exit = inspectedContainer.exit(task);
      if (!exit.failure().isEmpty()) {
        throw new EngineException(exit.failure(), unit.container());
      }
    }
    return new Unit(unit.container(), unit.ports(), taskHandle.warnings);
  }

  CompletionStage<Exit> await(Task task) {
    // An earlier run of the daemon may have started the task.
    handles.of(task.getId()).joinable.complete(null);
    networks.noteRunning(DirectNetworks.forEngine(task));
    CompletableFuture<InspectedContainer> over =
        calls
            .run(() -> needStarted(task))
            .thenCompose(id ->
                sidecars.whileOwnerRuns(
                    task,
                    id,
                    watch.until(
                        task,
                        id,
                        c -> !c.isRunning() || (c.isUnhealthy() && !keepsUnhealthy(task)),
                        now -> restoreNetwork(task, now))))
            .whenComplete((container, failure) -> networks.noteEnd(task.getId()));
    return calls.then(over, inspectedContainer -> ended(task, inspectedContainer));
  }

  /** After {@code docker restart}, the container has a new network namespace. */
  private void restoreNetwork(Task task, InspectedContainer container) {
    directNetworks.restore(task);
    handles.existing(task.getId()).ifPresent(handle -> ports.apply(task, container, handle));
  }

  /** A prune while the daemon is stopped removes the container of a job that has finished. */
  private String needStarted(Task task) {
    if (!task.hasJobIteration()) {
      return handles.requireContainer(task);
    }
    return handles
        .findContainer(task.getId())
        .orElseThrow(() -> new EngineException(TaskPhrase.JOB_CONTAINER_REMOVED.text()));
  }

  private static boolean keepsUnhealthy(Task task) {
    return task.getServiceAnnotations().containsLabels(ProjectLabels.KEEP_UNHEALTHY);
  }

  private Exit ended(Task task, InspectedContainer inspectedContainer) {
    Exit exit =
        inspectedContainer.isRunning()
            ? endUnhealthy(task, inspectedContainer)
            : inspectedContainer.exit(task);
    noteEnded(task);
    // Clean up in the background: clients are routed to the task until its exit is reported. If the
    // cleanup fails, the task's removal repeats it.
    var _ = CompletableFuture.runAsync(networks::removeUnused, executor);
    return exit;
  }

  private Exit endUnhealthy(Task task, InspectedContainer container) {
    hooks.preStop(task, container.id(), handles.of(task.getId()));
    return Exit.of(containers.end(task, container), container.healthError(task));
  }

  private Unit endWithOwner(Task task, String containerId) {
    handles.of(task.getId()).cancelled.complete(null); // stops this sidecar's own sidecars
    sidecars.awaitSidecars(task);
    Unit unit = end(task, containerId);
    noteEnded(task);
    return unit;
  }

  CompletionStage<Unit> stop(Task task) {
    handles.of(task.getId()).cancelled.complete(null);
    return calls.run(() -> {
      sidecars.awaitSidecars(task);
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

  private boolean isStopping(String taskId) {
    return handles.existing(taskId).filter(handle -> handle.cancelled.isDone()).isPresent();
  }

  private void noteEnded(Task task) {
    handles.of(task.getId()).ended.complete(null);
  }

  /**
   * {@code docker start} and {@code docker restart} also start a container whose exit has been
   * reported, or is about to be. The container would then run beside the task's replacement, on the
   * same volumes. It gets no grace period, because the replacement does not wait for it.
   */
  private void killOnceEnded(String taskId, String containerId) {
    TaskHandle handle = handles.existing(taskId).orElse(null);
    // In a conflict, the engine's own agent may start a task with this ID.
    if (handle == null || describer.swarmModeConflict().isPresent()) {
      return;
    }
    boolean ownStart = handle.expectsStartEvent.getAndSet(false);
    // The event of this node's own start may have been lost, so an ended task is always checked.
    if (!ownStart || handle.ended.isDone()) {
      var _ = handle.ended.thenRunAsync(() -> kill(taskId, containerId), executor);
    }
  }

  private void kill(String taskId, String containerId) {
    try {
      if (containers
          .inspectIfExists(containerId)
          .filter(InspectedContainer::isRunning)
          .isPresent()) {
        containers.kill(containerId);
        LOG.warn("killed container {}, which was started after task {} ended", containerId, taskId);
      }
    } catch (ApiException e) {
      LOG.warn("cannot kill container {} of the ended task {}: {}", containerId, taskId, e.text());
    }
  }

  private Unit end(Task task, String containerId) {
    preStartHooks.stop(task);
    hooks.preStop(task, containerId, handles.of(task.getId()));
    return ProxyDrain.appliesTo(task)
        ? new DrainingContainer(containers, networks, containerId).end(task, executor)
        : containers.end(task, containerId);
  }

  /** A start is awaited without a limit, because the container runs once its mounts answer. */
  private Optional<String> findAfterPendingCalls(Task task) {
    TaskHandle taskHandle = handles.of(task.getId());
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
      return handles.findContainer(task.getId());
    } finally {
      taskHandle.starting.unlock();
    }
  }

  CompletionStage<Void> remove(String taskId) {
    handles.of(taskId).cancelled.complete(null);
    return calls.run(() -> {
      TaskHandle taskHandle = handles.of(taskId);
      taskHandle.creating.lock();
      taskHandle.starting.lock();
      try {
        // In a conflict, the engine's own agent may run a task with this ID.
        if (describer.swarmModeConflict().isEmpty()) {
          containers.delete(taskId);
        }
        files.remove(taskId);
        hooks.progress().remove(taskId);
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
}
