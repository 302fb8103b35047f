package dev.swarm.worker.api;

/** The version of this library and of the daemon. */
public final class SwarmVersion {
  /** The version that a node reports to the managers. */
  public static final String CURRENT = "0.5.0";

  private SwarmVersion() {}
}
