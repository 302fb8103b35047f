package dev.swarm.core.orchestration;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.util.Optional;

/**
 * Removes a task without keeping it in the history: stops it, then deletes it once no agent runs
 * it.
 */
final class TaskRemovalPlanner {
  private TaskRemovalPlanner() {}

  static void add(Snapshot snapshot, Task task, Cause cause, Plan.Builder plan) {
    nextStep(snapshot, task, cause).ifPresent(plan::add);
  }

  /** Returns nothing while the task is stopping. */
  static Optional<Command> nextStep(Snapshot snapshot, Task task, Cause cause) {
    if (isGone(snapshot, task)) {
      return Optional.of(Command.remove(task.id(), cause));
    }
    return task.desired().isBefore(TaskState.REMOVE)
        ? Optional.of(Command.callOff(task.id(), TaskState.REMOVE, cause))
        : Optional.empty();
  }

  private static boolean isGone(Snapshot snapshot, Task task) {
    return task.state().isTerminal()
        || task.state().isBefore(TaskState.ASSIGNED)
        || !snapshot.nodes().contains(task.node());
  }
}
