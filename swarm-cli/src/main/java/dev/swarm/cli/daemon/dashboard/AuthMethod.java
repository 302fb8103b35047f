package dev.swarm.cli.daemon.dashboard;

/** How an administrator without a credential file signs in to the dashboard, if at all. */
public sealed interface AuthMethod
    permits OneTimeLinkAuth, PasswordAuth, AuthMethod.Certificate, AuthMethod.UsersOnly {

  /** Authentication by client certificate alone, which the TLS handshake verifies. */
  record Certificate() implements AuthMethod {}

  /** Only the swarm's users can sign in, each with a credential file. */
  record UsersOnly() implements AuthMethod {}
}
