package dev.swarm.worker.agent.task;

/**
 * The result of applying a manager's assignments message: an updated set, or a version mismatch.
 */
public sealed interface Outcome {
  record Applied(AssignmentSet next, TaskChanges delta) implements Outcome {}

  /**
   * This node missed an assignment update, so it must open a new session to get the complete set.
   */
  record Gap(String have, String wanted) implements Outcome {}
}
