package dev.swarm.cli.node.dashboard;

/**
 * The method by which dashboard users authenticate: one-time link, password or client certificate.
 */
public sealed interface AuthMethod permits OneTimeLinkAuth, PasswordAuth, AuthMethod.Certificate {

  /** Authentication by client certificate alone, which the TLS handshake verifies. */
  record Certificate() implements AuthMethod {}
}
