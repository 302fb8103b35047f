package dev.swarm.cli.sim;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.store.Snapshot;
import java.util.Optional;

/**
 * Checks that an outdated task is replaced only after an update has begun. Otherwise the new spec
 * could reach a replica without the update's monitoring and failure action.
 */
final class UpdateStartInvariant implements InvariantChecker.Invariant {
  static final String NO_UPDATE = "is outdated and gets replaced, but no update has begun";

  private final Simulation simulation;

  UpdateStartInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    for (Task task : before.tasks().values()) {
      Service old = before.services().get(task.serviceId());
      Service service = after.services().get(task.serviceId());
      if (task.isRunnable()
          && old != null
          && service != null
          && !service.mode().isJob()
          && !service.template().isCurrent(task)
          && !awaitsWithdrawnBuild(service, task)
          && hasBegunNoUpdate(old, service)
          && (hasReplacement(before, after, service, task) || isResharded(after, service, task))) {
        simulation.reportViolation("task %s %s".formatted(task.id(), NO_UPDATE));
      }
    }
  }

  /** The return to an older build cancels such a task, whose replica starts like a new one. */
  private static boolean awaitsWithdrawnBuild(Service service, Task task) {
    return task.state().isBefore(TaskState.ASSIGNED)
        && ApplicationVersion.requiredBy(task.template().spec())
            > ApplicationVersion.requiredBy(service.spec().getTask());
  }

  /** Any later request in the same entry clears the status of an update that has begun. */
  private static boolean hasBegunNoUpdate(Service before, Service after) {
    return after.updateStatus().isEmpty()
        && (before.specVersion() == after.specVersion()
            ? before.updateStatus().isEmpty() && before.spec().equals(after.spec())
            : after.previous().equals(Optional.of(before.spec())));
  }

  private static boolean hasReplacement(
      Snapshot before, Snapshot after, Service service, Task task) {
    return after.tasksIn(service.id(), task.slot()).stream()
        .anyMatch(
            next -> !before.tasks().contains(next.id()) && service.template().isCurrent(next));
  }

  /** A new number of shards stops all tasks before their replacements are created. */
  private static boolean isResharded(Snapshot after, Service service, Task task) {
    // "task rm" removes a task with the same cause.
    return EmbeddedService.isReplicated(service.spec())
        && after
            .tasks()
            .find(task.id())
            .filter(found -> found.desired() == TaskState.REMOVE)
            .filter(found -> found.attempt().cause() == Cause.Plain.ASKED_FOR)
            .isPresent();
  }
}
