package dev.swarm.manager.rpc.tls;

/** The access level that a gRPC method requires of its caller. */
public enum Access {
  /**
   * Anyone who reaches the port. The methods return public data or check a token or certificate
   * themselves.
   */
  ANYONE,
  /** Every member of the cluster, worker or manager. */
  NODE,
  MANAGER,
  /**
   * Any holder of a manager certificate, unless known to be demoted or removed. These calls bring a
   * lagging manager up to date, so only the leader can authorize them from its own state.
   */
  LOG_MEMBER
}
