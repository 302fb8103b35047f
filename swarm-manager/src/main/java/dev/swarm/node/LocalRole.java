package dev.swarm.node;

import dev.swarm.core.PublicApi;

/** What a {@link SwarmNode} does at the moment. */
@PublicApi
public enum LocalRole {
  /** The node is in no swarm, is locked or closed, or its manager is not ready. */
  NONE,
  WORKER,
  /** A manager that does not lead. */
  MANAGER,
  /** For up to 2 s after a partition, or longer after a pause of the JVM, two nodes can lead. */
  LEADER;

  public boolean isManager() {
    return this == MANAGER || this == LEADER;
  }
}
