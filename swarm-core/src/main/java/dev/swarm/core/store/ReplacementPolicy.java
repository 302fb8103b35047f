package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.StopGrace;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.UpdatePolicy;
import docker.swarmkit.v1.NodeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides how one task replaces another, for updates, moves, restarts and failover: whether both
 * may run together, when the old task stops, and when the new task starts. A replacement that must
 * wait is <em>held</em>: its desired state is READY.
 */
public final class ReplacementPolicy {
  /** How long a replacement waits, at least, for its predecessor to stop on another node. */
  public static final Duration OLD_TASK_TIMEOUT = Duration.ofMinutes(1);

  private ReplacementPolicy() {}

  /** Returns the {@code --on-disconnect} policy, which forbids a second instance of the task. */
  public static Optional<OnDisconnect> fence(Task task) {
    return OnDisconnect.of(task.template().service());
  }

  /** Returns when an at-most-one task has certainly stopped, even if its node reports nothing. */
  public static Optional<Instant> fencedUntil(Task task, Node node) {
    return fence(task)
        .map(fence ->
            node.isDown()
                ? fence.endedBy(node.status().since(), task.template().spec())
                : Instant.MAX);
  }

  /** Whether the slot's task keeps running until its replacement runs. */
  public static boolean startsFirst(
      Snapshot snapshot, Service service, Slot slot, UpdatePolicy policy) {
    return policy.startFirst()
        && !SidecarHandovers.requireStopFirst(snapshot, service)
        && OnDisconnect.of(service.at(slot).spec().getAnnotations()).isEmpty()
        && !FixedAddress.isUsedBy(service.spec().getTask())
        && !hasFencedTask(snapshot, service, slot)
        && snapshot.tasksIn(service.id(), slot).stream()
            .noneMatch(task -> allowsNoOverlap(snapshot, service, task));
  }

  private static boolean allowsNoOverlap(Snapshot snapshot, Service service, Task task) {
    return SoleWriters.hasExclusiveVolume(snapshot, task)
        || (task.occupiesNode()
            && SoleWriters.forbidsOverlap(snapshot, service, task.template().spec()));
  }

  private static boolean hasFencedTask(Snapshot snapshot, Service service, Slot slot) {
    return snapshot.tasksIn(service.id(), slot).stream()
        .anyMatch(task -> task.occupiesNode() && fence(task).isPresent());
  }

  /** Returns the desired state of a new task for an update or a move. */
  public static TaskState whenPlanned(
      Snapshot snapshot, Service service, Slot slot, UpdatePolicy policy) {
    return desired(
        service,
        !startsFirst(snapshot, service, slot, policy)
            && snapshot.tasksIn(service.id(), slot).stream()
                .anyMatch(task ->
                    task.isRunnable()
                        ? !task.state().isBefore(TaskState.ASSIGNED)
                        : mustStopFirst(snapshot, service, task)));
  }

  /** Returns the desired state of a new task for one that ended, was evicted or is unreachable. */
  public static TaskState whenLost(Snapshot snapshot, Service service, Slot slot) {
    return desired(
        service,
        snapshot.tasksIn(service.id(), slot).stream()
            .anyMatch(task -> mustStopFirst(snapshot, service, task)));
  }

  /** Returns the desired state of a new task in a vacant slot, whose last task may still run. */
  public static TaskState whenVacant(Snapshot snapshot, Service service, Slot slot) {
    return desired(service, hasFencedTask(snapshot, service, slot));
  }

  private static TaskState desired(Service service, boolean held) {
    return held ? TaskState.READY : service.template().goal();
  }

  /**
   * Whether the task allows no second instance, has a fixed address, or writes persistent storage
   * on a live node.
   */
  private static boolean mustStopFirst(Snapshot snapshot, Service service, Task old) {
    return old.occupiesNode()
        && (fence(old).isPresent()
            || SoleWriters.fixedAddress(service, old).isPresent()
            || (Storage.of(old.template().spec()) != Storage.NONE
                && snapshot.nodes().find(old.node()).filter(node -> !node.isDown()).isPresent()));
  }

  /** Whether the old task may stop: its replacement runs or, if held, has its image. */
  public static boolean canTakeOver(Task replacement) {
    return replacement.state() == TaskState.RUNNING
        || (replacement.isHeld() && replacement.state() == TaskState.READY);
  }

  /**
   * Whether the old task must stop although its replacement has no node, because it may hold the
   * port or the resources that the replacement needs.
   *
   * @param node the old task's node
   */
  public static boolean mustMakeRoom(
      Service service, Task old, @Nullable Node node, Task replacement) {
    if (!replacement.isUnscheduled()) {
      return false;
    }
    TaskReason reason = TaskReason.of(replacement);
    boolean paused =
        node != null
            && old.occupiesNode()
            && !service.isSystem()
            && node.spec().getAvailability() == NodeSpec.Availability.PAUSE;

    return reason.equals(new TaskReason.AwaitsTask(old.id()))
        || (replacement.isHeld()
            && !paused
            && !(node != null && hasOutdatedError(replacement, node))
            && reason != TaskReason.Plain.NONE
            && reason != TaskReason.Plain.AWAITS_PROXY
            && reason != TaskReason.Plain.AWAITS_CLUSTER_VOLUME
            && reason != TaskReason.Plain.AWAITS_VOLUME);
  }

  /** Whether a held task got its scheduling error before the old task's node came back. */
  public static boolean hasOutdatedError(Task replacement, Node node) {
    return replacement.isHeld()
        && !replacement.status().err().isEmpty()
        && node.isReady()
        && replacement.status().at().isBefore(node.status().since());
  }

  /**
   * Returns when a held task may start, given its restart backoff and the tasks that it replaces;
   * {@link Instant#MAX} if one of those must first be reported stopped.
   *
   * @param afterNodeLoss the end of the wait for an unfenced task whose node went Down at that time
   */
  public static Instant startAt(
      Snapshot snapshot,
      Service service,
      Task held,
      BiFunction<Task, Instant, Instant> afterNodeLoss) {
    Instant startAt = RestartDelay.dueAt(held);
    for (Task stopping : StoppingTasks.before(snapshot, held)) {
      Node node = snapshot.nodes().get(stopping.node());
      if (node != null && node.id().equals(held.node())) {
        return Instant.MAX; // two tasks of one slot never overlap on one node
      }
      if (node != null && stopping.occupiesNode() && !EngineOutage.releases(node, stopping)) {
        Instant free =
            fencedUntil(stopping, node)
                .orElseGet(() ->
                    node.isDown()
                        ? afterNodeLoss.apply(stopping, node.status().since())
                        : killedBy(stopping));
        startAt = later(startAt, later(free, SoleWriters.freeAt(snapshot, service, stopping)));
      }
    }
    return startAt;
  }

  private static Instant killedBy(Task stopping) {
    Instant asked = stopping.meta().updatedAt();
    return later(
        asked.plus(OLD_TASK_TIMEOUT),
        asked.plus(StopGrace.of(stopping.template().spec())).plus(StoppingTasks.KILL_MARGIN));
  }

  private static Instant later(Instant a, Instant b) {
    return a.isAfter(b) ? a : b;
  }
}
