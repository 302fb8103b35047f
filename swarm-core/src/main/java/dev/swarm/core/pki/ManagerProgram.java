package dev.swarm.core.pki;

/**
 * Defines the gRPC header by which a node declares, when it requests a certificate, that its
 * software can act as a manager. Docker Engine cannot manage this project's clusters, because its
 * Raft protocol is incompatible.
 */
public final class ManagerProgram {
  /** The name of the ASCII metadata header. */
  public static final String HEADER = "swarm-manager-log";

  /** The header's value: the Raft protocol version. */
  public static final String LOG_VERSION = "1";

  private ManagerProgram() {}
}
