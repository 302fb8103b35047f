package dev.swarm.core.model.spec;

/** How the HTTPS proxy talks to a service. */
public enum BackendProtocol {
  HTTP,
  /** HTTP/2 without TLS, as gRPC servers use it. */
  H2C,
  /** TLS with any certificate, because a task's address has none that could be verified. */
  HTTPS
}
