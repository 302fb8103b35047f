package dev.swarm.worker.assignment;

/**
 * The result of applying a manager's assignments message: an updated set, or a version mismatch.
 */
public sealed interface Outcome {
  /** The message was applied; {@code delta} lists the task changes. */
  record Applied(AssignmentSet next, TaskChanges delta) implements Outcome {}

  /** The message is based on a version that this node lacks, so the session must restart. */
  record Gap(String have, String wanted) implements Outcome {}
}
