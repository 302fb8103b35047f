package dev.swarm.core.model;

/**
 * Writes and recognizes the messages that name a failed task, for API fields that carry only text.
 * Stored services and older managers keep this wording, so do not change it.
 */
public final class FailureMessages {
  private FailureMessages() {}

  /** Returns the end of the status message of an update that a task paused or rolled back. */
  public static String dueTo(String task, boolean canary) {
    return " due to failure or early termination of " + (canary ? "canary task " : "task ") + task;
  }

  public static boolean isDueTo(String message, String task) {
    return message.endsWith(dueTo(task, false)) || message.endsWith(dueTo(task, true));
  }

  /** Returns the message for a moved replica, such as {@code web.2}, whose new task failed. */
  public static String ofMove(String replica, String node, String error) {
    return movePrefix(replica) + node + ": " + error;
  }

  public static boolean isOfMove(String message, String replica) {
    return message.startsWith(movePrefix(replica));
  }

  private static String movePrefix(String replica) {
    return replica + " failed on ";
  }
}
