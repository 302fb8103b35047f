package dev.swarm.worker.engine.support;

/** How much of a task's log its engine has. */
public enum LogCondition {
  COMPLETE,
  /** The log has reached its size limit, so its oldest lines may be gone. */
  ROTATED,
  /** The task had a container, which no longer exists. */
  REMOVED,
  /** The task's log driver sends the lines elsewhere, or discards them. */
  EXTERNAL
}
