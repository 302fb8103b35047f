package dev.swarm.node.client;

import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats tasks' states and errors for exception messages. */
final class TaskErrorFormatter {
  private static final int LINES_MAX = 10;

  private TaskErrorFormatter() {}

  /**
   * Returns one indented line for each of the first 10 tasks, and one that counts the rest. A line
   * break precedes each line.
   */
  static String lines(List<Task> tasks) {
    String shown =
        tasks.stream()
            .sorted(Comparator.comparingLong(Task::getSlot).thenComparing(TaskErrorFormatter::name))
            .limit(LINES_MAX)
            .map(task -> "\n  " + line(task))
            .collect(Collectors.joining());
    return tasks.size() > LINES_MAX
        ? shown + "\n  and " + (tasks.size() - LINES_MAX) + " more"
        : shown;
  }

  /** Returns the name that a task shares with its replacements, such as {@code web.1}. */
  static String name(Task task) {
    // The slots of a replicated job start at 0, but a global service's slots are its nodes.
    boolean global = task.getSlot() == 0 && !task.getNodeId().isEmpty();
    return task.getServiceAnnotations().getName()
        + "."
        + (global ? task.getNodeId() : String.valueOf(task.getSlot()));
  }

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

  private static String line(Task task) {
    TaskStatus status = task.getStatus();
    return name(task)
        + ": "
        + lowerCase(status.getState())
        + (task.getNodeId().isEmpty() ? "" : " on node " + task.getNodeId())
        + (status.getErr().isEmpty() ? "" : ": " + status.getErr());
  }
}
