package dev.swarm.cli.node.dashboard;

/**
 * The method by which dashboard users authenticate: one-time link, password or client certificate.
 */
public sealed interface Entrance permits OneTimeLinks, Password, Entrance.Certificate {

  /** Authentication by client certificate alone, which the TLS handshake verifies. */
  record Certificate() implements Entrance {}
}
