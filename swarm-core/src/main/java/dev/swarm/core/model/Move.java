package dev.swarm.core.model;

/**
 * The replacement of a slot's task under its service's update policy, without a change to the spec.
 * It is stored with the slot until the replacement has run for the update delay.
 *
 * @param task the task to replace
 * @param from that task's node
 * @param target the node for the replacement; {@link NodeId#NONE} for any node
 * @param started false while the move waits for the update parallelism to allow it
 */
public record Move(Kind kind, TaskId task, NodeId from, NodeId target, boolean started) {
  /** The purpose of a move, which decides what happens if the replacement cannot run. */
  public enum Kind {
    /** The task must leave its node. Replacements are retried until the drain's deadline. */
    DRAIN,
    /** The task moves only if the target node can take it. */
    REBALANCE,
    /**
     * The replacement prefers the target node, and insists on it if the task has a local volume.
     */
    RESTART
  }

  /** Returns a queued move of {@code task}. */
  public static Move of(Kind kind, Task task, NodeId target) {
    return new Move(kind, task.id(), task.node(), target, false);
  }

  public Move start() {
    return new Move(kind, task, from, target, true);
  }

  public boolean isDrain() {
    return kind == Kind.DRAIN;
  }

  /** Returns the reason that users see on the old task and on its replacement. */
  public Cause cause() {
    return switch (kind) {
      case DRAIN -> new Cause.Drained(from);
      case REBALANCE -> Cause.Plain.REBALANCED;
      case RESTART -> Cause.Plain.RESTARTED;
    };
  }
}
