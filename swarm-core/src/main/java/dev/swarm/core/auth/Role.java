package dev.swarm.core.auth;

/** What a user may do. Each role includes the roles before it. */
public enum Role {
  /** Reads nodes, services, tasks, health and events, without secret data or environment values. */
  VIEWER,
  /** Also deploys and operates the user's own stacks. */
  DEPLOYER,
  /** Does everything. */
  ADMIN;

  public boolean includes(Role other) {
    return compareTo(other) >= 0;
  }
}
