package dev.swarm.core.model;

import docker.swarmkit.v1.InstanceInfo;

/**
 * A task's fencing token and run identity. Stored only for the tasks that can read them.
 *
 * @param id the task's ID
 */
public record TaskInstance(String id, Meta meta, InstanceInfo info) {
  /** Each task owns this many tokens, for the restarts that its node makes without a manager. */
  public static final int TOKENS_PER_TASK = 1000;

  public TaskInstance withMeta(Meta changed) {
    return new TaskInstance(id, changed, info);
  }

  public TaskInstance withToken(long token) {
    return new TaskInstance(id, meta, info.toBuilder().setFencingToken(token).build());
  }
}
