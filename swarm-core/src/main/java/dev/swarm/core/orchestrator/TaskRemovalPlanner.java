package dev.swarm.core.orchestrator;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.plan.Command;
import dev.swarm.core.plan.Plan;
import dev.swarm.core.store.Snapshot;

/**
 * Removes a task without keeping it in the history: stops it, then deletes it once no agent runs
 * it.
 */
final class TaskRemovalPlanner {
  private TaskRemovalPlanner() {}

  static void add(Snapshot snapshot, Task task, Cause cause, Plan.Builder plan) {
    if (isGone(snapshot, task)) {
      plan.add(Command.remove(task.id(), cause));
    } else if (task.desired().isBefore(TaskState.REMOVE)) {
      plan.add(Command.callOff(task.id(), TaskState.REMOVE, cause));
    }
  }

  private static boolean isGone(Snapshot snapshot, Task task) {
    return task.state().isTerminal()
        || task.state().isBefore(TaskState.ASSIGNED)
        || !snapshot.nodes().contains(task.node());
  }
}
