package dev.swarm.worker.agent.task;

import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;

/** The next action for a task, computed purely from its observed and desired states. */
public enum Step {
  /** Do nothing: the task has reached its desired state or has ended. */
  HOLD,
  ACCEPT,
  PREPARE,
  START,
  AWAIT,
  STOP,
  /** Remove the task completely, because the manager unassigned it. */
  DELETE;

  /**
   * Returns the action that moves a task toward its desired state, or HOLD if there is none.
   * Desired SHUTDOWN or later stops the task; desired COMPLETE (jobs) lets it finish.
   */
  public static Step next(TaskState observed, TaskState desired, boolean removed) {
    if (removed) {
      return DELETE;
    }
    if (ended(observed)) {
      return HOLD;
    }
    if (desired.getNumber() >= TaskState.SHUTDOWN_VALUE) {
      return STOP;
    }
    return switch (observed) {
      case PREPARING -> PREPARE;
      case STARTING -> START;
      case RUNNING -> AWAIT;
      case NEW, PENDING, ASSIGNED -> below(TaskState.ACCEPTED, desired, ACCEPT);
      case ACCEPTED -> below(TaskState.PREPARING, desired, PREPARE);
      case READY -> below(TaskState.STARTING, desired, START);
      case COMPLETE, SHUTDOWN, FAILED, REJECTED, REMOVE, ORPHANED, UNRECOGNIZED -> HOLD;
    };
  }

  private static Step below(TaskState next, TaskState desired, Step step) {
    return desired.getNumber() >= next.getNumber() ? step : HOLD;
  }

  /** Whether a task in {@code state} will never run again. */
  public static boolean ended(TaskState state) {
    return state == TaskState.UNRECOGNIZED || state.getNumber() > TaskState.RUNNING_VALUE;
  }

  /** Returns the desired state of {@code task}, rounding an unknown value down to a known state. */
  static TaskState desired(Task task) {
    TaskState best = TaskState.NEW;
    for (TaskState state : TaskState.values()) {
      if (state != TaskState.UNRECOGNIZED
          && state.getNumber() <= task.getDesiredStateValue()
          && state.getNumber() > best.getNumber()) {
        best = state;
      }
    }
    return best;
  }
}
