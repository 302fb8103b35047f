package dev.swarm.cli.sim;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that each slot has at most one task with desired state Running, or two if the service uses
 * start-first updates. One stand-in for a task on a Down node may run as well.
 */
final class TasksPerSlotInvariant implements InvariantChecker.Invariant {
  private final Simulation simulation;
  private Map<ServiceSlot, Integer> known = new HashMap<>();

  /**
   * The tasks that an update started first. A later change of the order does not hold them back.
   */
  private final Set<TaskId> startedFirst = new HashSet<>();

  private record ServiceSlot(ServiceId service, Slot slot) {}

  TasksPerSlotInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    Map<ServiceSlot, Integer> counts = new HashMap<>();
    startedFirst.removeIf(id -> after.tasks().find(id).filter(Task::isRunnable).isEmpty());
    for (Task task : after.tasks().values()) {
      if (before.tasks().get(task.id()) == null
          && task.desired() == TaskState.RUNNING
          && startsFirst(after.services().find(task.serviceId()))) {
        startedFirst.add(task.id());
      }
      if (task.desired() == TaskState.RUNNING
          && !task.state().isTerminal()
          && !isStandingIn(after, task)
          && !joinsSecondOwner(after, task)) {
        counts.merge(new ServiceSlot(task.serviceId(), task.slot()), 1, Integer::sum);
      }
    }
    counts.forEach((serviceSlot, count) -> {
      if (count > known.getOrDefault(serviceSlot, 0)
          && count > allowed(before, after, serviceSlot)) {
        simulation.reportViolation(
            "%d tasks are wanted running in %s.%s"
                .formatted(count, serviceSlot.service(), serviceSlot.slot()));
      }
    });
    known = counts;
  }

  private int allowed(Snapshot before, Snapshot after, ServiceSlot serviceSlot) {
    return startsFirst(before.services().find(serviceSlot.service()))
            || startsFirst(after.services().find(serviceSlot.service()))
            || startedFirst.contains(
                after.tasksIn(serviceSlot.service(), serviceSlot.slot()).getLast().id())
        ? 2
        : 1;
  }

  private static boolean startsFirst(Optional<Service> service) {
    return service
        .map(Service::spec)
        .filter(spec ->
            spec.getUpdate().getOrder() == UpdateOrder.START_FIRST
                || spec.getRollback().getOrder() == UpdateOrder.START_FIRST)
        .isPresent();
  }

  /** A sidecar has one task for each task of its owner's replica. */
  private static boolean joinsSecondOwner(Snapshot snapshot, Task task) {
    return task.attempt().cause() == Cause.Plain.FOLLOWS_OWNER
        && snapshot.tasksIn(task.serviceId(), task.slot()).stream()
            .takeWhile(older -> !older.id().equals(task.id()))
            .anyMatch(older ->
                older.isRunnable()
                    && !older.attempt().ownerTask().equals(task.attempt().ownerTask()));
  }

  private static boolean isStandingIn(Snapshot snapshot, Task task) {
    return SlotAttempts.isStandIn(task)
        && snapshot.tasksIn(task.serviceId(), task.slot()).getLast().id().equals(task.id());
  }
}
