package dev.swarm.core.store;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Task;
import java.util.ArrayList;
import java.util.List;

/** Tells apart the tasks of a slot that were started beside an older task, to replace it. */
public final class SlotAttempts {
  private SlotAttempts() {}

  /**
   * Whether the task should run, and was created because another task's node or engine was down.
   */
  public static boolean isStandIn(Task task) {
    Cause cause = task.attempt().cause();
    return task.isRunnable()
        && (cause instanceof Cause.NodeDown
            || cause instanceof Cause.MassFailure
            || cause instanceof Cause.EngineDown);
  }

  /**
   * Omits the replacements that never took over, so that the last task shows how the replica ended.
   *
   * @param tasks a slot's tasks, oldest first
   */
  public static List<Task> withoutAbandoned(List<Task> tasks) {
    if (tasks.size() < 2) {
      return tasks;
    }
    List<Task> kept = new ArrayList<>(tasks.size());
    for (Task task : tasks) {
      if (kept.isEmpty() || !outlived(kept.getLast(), task)) {
        kept.add(task);
      }
    }
    return kept;
  }

  private static boolean outlived(Task older, Task newer) {
    if (newer.isRunnable() || !(older.isRunnable() || exited(older))) {
      return false;
    }
    Cause cause = newer.attempt().cause();
    return older.isRunnable()
        || cause == Cause.Plain.NODE_RETURNED
        || cause == Cause.Plain.MOVE_CANCELLED
        || older
            .endedAt()
            .isAfter(newer.state().isTerminal() ? newer.endedAt() : newer.meta().updatedAt());
  }

  /** Whether the task was marked for shutdown because it had ended by itself. */
  public static boolean exited(Task task) {
    Cause cause = task.attempt().cause();
    return !task.isRunnable()
        && task.state().isTerminal()
        && (cause instanceof Cause.Exited
            || cause == Cause.Plain.COMPLETED
            || cause == Cause.Plain.UNHEALTHY
            || cause == Cause.Plain.REJECTED);
  }
}
