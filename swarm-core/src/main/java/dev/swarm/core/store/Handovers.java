package dev.swarm.core.store;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ProjectDefault;
import dev.swarm.core.model.spec.ProjectLabels;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a project's new task takes over from a task that still serves. A node with readiness
 * gates reports the new task as running only once it is ready. For any other node, the managers
 * wait for the monitor period.
 */
public final class Handovers {
  private Handovers() {}

  /** Whether the node keeps a task in the state STARTING until the task has passed its gate. */
  public static boolean hasGates(Node node) {
    return node.runsDaemon()
        && ClusterFeature.READINESS_GATES.isIn(node.description().getFeatureLevel());
  }

  /** Returns the running task of the same slot that a project's new task is about to replace. */
  public static Optional<Task> predecessor(Snapshot snapshot, Task next) {
    if (!isCandidate(next)) {
      return Optional.empty();
    }
    return snapshot.tasksIn(next.serviceId(), next.slot()).stream()
        .takeWhile(task -> !task.id().equals(next.id()))
        .filter(task -> serves(snapshot, task))
        .findFirst();
  }

  /**
   * Returns a task that serves while a project's new task starts. If an update also adds replicas,
   * or a replica restarts during the update, that is an outdated task of another slot.
   */
  public static Optional<Task> servingMeanwhile(Snapshot snapshot, Service service, Task next) {
    Optional<Task> predecessor = predecessor(snapshot, next);
    if (predecessor.isPresent()
        || !isCandidate(next)
        || !UpdateRules.policy(service).startFirst()) {
      return predecessor;
    }
    return snapshot.tasksOf(service.id()).outdated().keys().stream()
        .sorted()
        .flatMap(slot -> snapshot.tasksIn(service.id(), slot).stream())
        .filter(task -> serves(snapshot, task) && !task.template().runsLike(next.template()))
        .findFirst();
  }

  /** A stand-in must not delay the recovery from a node failure. */
  private static boolean isCandidate(Task next) {
    return next.desired() == TaskState.RUNNING
        && ProjectLabels.isProject(next.template().service())
        && !SlotAttempts.isStandIn(next);
  }

  static boolean serves(Snapshot snapshot, Task task) {
    return task.isRunnable()
        && task.state() == TaskState.RUNNING
        && snapshot.nodes().find(task.node()).filter(node -> !node.isDown()).isPresent();
  }

  /**
   * Whether a task is reported as running although nothing has shown that it works. It gets no
   * requests until its predecessor is marked for shutdown.
   */
  public static boolean isUnproven(Snapshot snapshot, Task task) {
    return task.state() == TaskState.RUNNING
        && (isUngated(snapshot, task) || SidecarHandovers.isWaiting(snapshot, task));
  }

  private static boolean isUngated(Snapshot snapshot, Task task) {
    if (task.state() != TaskState.RUNNING || !isCandidate(task)) {
      return false;
    }
    List<String> check = task.template().spec().getContainer().getHealthcheck().getTestList();
    return (check.isEmpty() || !check.getFirst().startsWith("CMD"))
        && snapshot.nodes().find(task.node()).filter(node -> !hasGates(node)).isPresent()
        && predecessor(snapshot, task).isPresent();
  }

  /** Returns the earliest time at which a replacement lets {@code old} stop. */
  public static Instant dueAt(Snapshot snapshot, Task old, Duration monitor) {
    if (!serves(snapshot, old)) {
      return Instant.MIN;
    }
    Instant monitored =
        snapshot.tasksIn(old.serviceId(), old.slot()).stream()
            .dropWhile(task -> !task.id().equals(old.id()))
            .skip(1)
            .filter(task -> isUngated(snapshot, task))
            .map(task -> task.runningSince().plus(monitor))
            .findFirst()
            .orElse(Instant.MIN);
    return Collections.max(List.of(monitored, SidecarHandovers.dueAt(snapshot, old)));
  }

  /** Whether the service starts first only by default, and so stops first if it lacks the room. */
  public static boolean mayStopFirst(Snapshot snapshot, Service service) {
    ServiceSpec spec = service.spec();
    boolean rollsBack = service.isUpdating() && UpdateRules.isRollback(service);
    return snapshot.has(ClusterFeature.READINESS_GATES)
        && (rollsBack ? spec.getRollback() : spec.getUpdate()).getOrder() == UpdateOrder.START_FIRST
        && ProjectDefault.in(spec)
            .contains(rollsBack ? ProjectDefault.ROLLBACK_ORDER : ProjectDefault.ORDER);
  }

  /** Returns why a replaced task stops: for the {@code usual} cause, or to make room. */
  public static Cause stopCause(Snapshot snapshot, Service service, Task old, Cause usual) {
    Task next = snapshot.tasksIn(old.serviceId(), old.slot()).getLast();
    boolean makesRoom =
        mayStopFirst(snapshot, service)
            && !next.isHeld()
            && ReplacementPolicy.mustMakeRoom(service, old, null, next);
    return makesRoom ? Cause.Plain.NO_ROOM_FOR_BOTH : usual;
  }
}
