package dev.swarm.node.client;

import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.Locale;

/** Classifies and names tasks' states in tests. */
final class TaskErrorFormatter {

  private TaskErrorFormatter() {}

  static boolean hasEnded(Task task) {
    return task.getStatus().getStateValue() > TaskState.RUNNING_VALUE;
  }

  static boolean hasFailed(Task task) {
    TaskState state = task.getStatus().getState();
    return state == TaskState.FAILED || state == TaskState.REJECTED;
  }

  static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
