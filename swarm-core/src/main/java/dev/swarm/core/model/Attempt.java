package dev.swarm.core.model;

import java.time.Duration;

/**
 * A task's restart history, from which managers compute the restart backoff, and the reason why the
 * task was created or stopped. Times come from the managers' clock.
 *
 * @param restart whether the task replaces a task that exited, and so waits for the restart delay
 * @param failures consecutive failures of the slot's earlier tasks
 * @param runningAtMillis when the task was first reported running, in epoch milliseconds; 0 if
 *     never
 * @param endedAtMillis when the task was reported ended, likewise
 * @param cause why the task was created or, once it is marked for shutdown, why it was stopped
 * @param volumeLeftOn the node that last held the slot's node-local volume, if the task was
 *     assigned to another; otherwise {@link NodeId#NONE}
 * @param ownerTask the task that a sidecar's task joins, from its assignment; otherwise {@link
 *     TaskId#NONE}
 */
public record Attempt(
    boolean restart,
    int failures,
    long runningAtMillis,
    long endedAtMillis,
    Cause cause,
    NodeId volumeLeftOn,
    TaskId ownerTask) {
  /** The empty restart history of a task that does not restart an earlier task. */
  public static final Attempt FIRST = first(Cause.Plain.NONE);

  /** Creates a restart history for a task that left no local volume on another node. */
  public Attempt(
      boolean restart, int failures, long runningAtMillis, long endedAtMillis, Cause cause) {
    this(restart, failures, runningAtMillis, endedAtMillis, cause, NodeId.NONE, TaskId.NONE);
  }

  public static Attempt first(Cause cause) {
    return after(false, 0, cause);
  }

  public static Attempt after(boolean restart, int failures, Cause cause) {
    return new Attempt(restart, failures, 0, 0, cause);
  }

  /** Whether the task was ever reported running. */
  public boolean hasRun() {
    return runningAtMillis > 0;
  }

  /** Returns the task's run time; zero if it never ran or has not ended. */
  public Duration ranFor() {
    return hasRun() && endedAtMillis > runningAtMillis
        ? Duration.ofMillis(endedAtMillis - runningAtMillis)
        : Duration.ZERO;
  }

  public Attempt runningAt(long epochMillis) {
    return new Attempt(
        restart, failures, epochMillis, endedAtMillis, cause, volumeLeftOn, ownerTask);
  }

  public Attempt endedAt(long epochMillis) {
    return new Attempt(
        restart, failures, runningAtMillis, epochMillis, cause, volumeLeftOn, ownerTask);
  }

  public Attempt because(Cause why) {
    return new Attempt(
        restart, failures, runningAtMillis, endedAtMillis, why, volumeLeftOn, ownerTask);
  }

  public Attempt withOwnerTask(TaskId owner) {
    return new Attempt(
        restart, failures, runningAtMillis, endedAtMillis, cause, volumeLeftOn, owner);
  }

  public Attempt withVolumeLeftOn(NodeId node) {
    return new Attempt(restart, failures, runningAtMillis, endedAtMillis, cause, node, ownerTask);
  }
}
