package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;

/** The version of this library and of the daemon. */
@PublicApi
public final class SwarmVersion {
  /** The version that a node reports to the managers. */
  public static final String CURRENT = "0.5.0";

  private SwarmVersion() {}
}
