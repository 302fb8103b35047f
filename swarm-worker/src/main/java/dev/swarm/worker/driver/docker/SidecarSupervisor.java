package dev.swarm.worker.driver.docker;

import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.StopGrace;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Starts a sidecar's container after its owner's, and ends it with the owner's. Thread-safe. */
final class SidecarSupervisor {
  private static final Duration OWNER_POLL_INTERVAL = Duration.ofSeconds(1);

  /** The kernel kills the processes of a PID namespace before its first process counts as ended. */
  private static final Duration OWNER_EXIT_DELAY = Duration.ofSeconds(2);

  private static final int KILLED = 137;

  private final TaskHandles handles;
  private final TaskContainerClient containers;
  private final ContainerStateWatcher watch;
  private final EngineCallRunner calls;
  private final BiFunction<Task, String, Unit> stop;

  /** Creates a supervisor. {@code stop} stops a task's container, and blocks until it has. */
  SidecarSupervisor(
      TaskHandles handles,
      TaskContainerClient containers,
      ContainerStateWatcher watch,
      EngineCallRunner calls,
      BiFunction<Task, String, Unit> stop) {
    this.handles = handles;
    this.containers = containers;
    this.watch = watch;
    this.calls = calls;
    this.stop = stop;
  }

  private static boolean isSidecar(Task task) {
    return Sidecar.of(task.getServiceAnnotations()).isPresent();
  }

  /**
   * Blocks until a sidecar's new container can start, and throws if it never can. The owner's
   * {@code post_start} hooks come first, because they may set the routes or the firewall that the
   * sidecar relies on.
   */
  void awaitOwnerStart(Task task, TaskHandle handle) {
    if (!isSidecar(task)) {
      return;
    }
    InspectedContainer sidecar = containers.inspect(handles.requireContainer(task));
    while (sidecar.isNew() && !handle.cancelled.isDone()) {
      InspectedContainer owner =
          ownerOf(sidecar)
              .filter(container -> container.isNew() || container.isRunning())
              .orElseThrow(() -> new EngineException(TaskPhrase.OWNER_ENDED.text()));
      TaskHandle ownerHandle = handles.of(task.getOwnerTaskId());
      if (ownerHandle.cancelled.isDone()) {
        throw new EngineException(TaskPhrase.OWNER_ENDED.text());
      }
      boolean isJoinable = ownerHandle.joinable.isDone();
      if (owner.isRunning() && isJoinable && !awaitsHealth(task, owner)) {
        handle.ownerStartedAt = owner.startedAt();
        return;
      }
      CompletableFuture<Void> next = isJoinable ? handle.cancelled : ownerHandle.joinable;
      var _ = TaskHandle.isDoneWithin(next, OWNER_POLL_INTERVAL);
    }
  }

  private static boolean awaitsHealth(Task sidecar, InspectedContainer owner) {
    return sidecar.getServiceAnnotations().containsLabels(ProjectLabels.AWAITS_HEALTHY_OWNER)
        && owner.hasHealth()
        && !owner.health().equals("healthy");
  }

  /** Whether the engine could not start a sidecar's container, because the owner's has ended. */
  boolean lacksOwner(Task task, InspectedContainer sidecar) {
    return isSidecar(task) && ownerOf(sidecar).filter(InspectedContainer::isRunning).isEmpty();
  }

  private Optional<InspectedContainer> ownerOf(InspectedContainer sidecar) {
    return SidecarNamespaces.ownerOf(sidecar).flatMap(containers::inspectIfExists);
  }

  /**
   * Returns the result of a wait for a task's started container. If the task is a sidecar whose
   * owner ends or begins to stop first, stops the container and fails instead.
   */
  CompletableFuture<InspectedContainer> whileOwnerRuns(
      Task task, String containerId, CompletableFuture<InspectedContainer> wait) {
    if (!isSidecar(task)) {
      return wait;
    }
    return calls
        .run(() -> supervise(task, containers.inspect(containerId), wait))
        .whenComplete((_, _) -> wait.cancel(false));
  }

  private InspectedContainer supervise(
      Task task, InspectedContainer sidecar, CompletableFuture<InspectedContainer> wait) {
    TaskHandle handle = handles.of(task.getId());
    handle.sidecar = Optional.of(task);
    Optional<InspectedContainer> owner = ownerOf(sidecar);
    if (owner.isEmpty() || hasEnded(owner.get(), sidecar, handle)) {
      return endWithOwner(task, sidecar);
    }
    CompletableFuture<Void> ownerStops = handles.of(task.getOwnerTaskId()).cancelled;
    CompletableFuture<InspectedContainer> ownerEnds =
        watch.until(task, owner.get().id(), now -> hasEnded(now, sidecar, handle));
    try {
      TaskHandle.awaitAny(wait, ownerEnds, ownerStops);
      if (ownerEnds.isDone() || ownerStops.isDone()) {
        return endWithOwner(task, sidecar);
      }
      InspectedContainer result = wait.join();
      if (result.exitedWith(KILLED) && TaskHandle.isDoneWithin(ownerEnds, OWNER_EXIT_DELAY)) {
        return endWithOwner(task, sidecar);
      }
      return result;
    } finally {
      ownerEnds.cancel(false);
    }
  }

  /** {@code docker restart} gives the owner new namespaces, and leaves its sidecars in the old. */
  private static boolean hasEnded(
      InspectedContainer owner, InspectedContainer sidecar, TaskHandle handle) {
    if (!owner.isRunning()) {
      return true;
    }
    Optional<Instant> joined = handle.ownerStartedAt;
    if (joined.isPresent()) {
      return !joined.equals(owner.startedAt());
    }
    // An earlier run of the daemon started the sidecar.
    return owner
        .startedAt()
        .flatMap(start -> sidecar.startedAt().filter(start::isAfter))
        .isPresent();
  }

  /** Throws, unless the sidecar is a job that has already completed. */
  private InspectedContainer endWithOwner(Task task, InspectedContainer sidecar) {
    if (task.hasJobIteration()) {
      InspectedContainer now = containers.inspect(sidecar.id());
      if (now.exitedWith(0)) {
        return watch.until(task, now.id(), container -> true).join();
      }
    }
    Unit stopped = stop.apply(task, sidecar.id());
    throw new EngineException(TaskPhrase.OWNER_ENDED.text(), stopped.container());
  }

  /**
   * Blocks until the sidecars of a stopping task have stopped, or for at most {@link
   * StopGrace#FOR_SIDECARS}. The deadline of {@code --on-disconnect} has no time for that.
   */
  void awaitSidecars(Task owner) {
    if (OnDisconnect.of(owner.getServiceAnnotations()).isPresent()) {
      return;
    }
    CompletableFuture<?>[] stops =
        handles.all().stream()
            .filter(handle ->
                handle.sidecar.filter(it -> it.getOwnerTaskId().equals(owner.getId())).isPresent())
            .map(handle -> handle.ended)
            .toArray(CompletableFuture[]::new);
    var _ = TaskHandle.isDoneWithin(CompletableFuture.allOf(stops), StopGrace.FOR_SIDECARS);
  }
}
