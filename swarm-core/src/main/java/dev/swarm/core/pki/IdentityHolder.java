package dev.swarm.core.pki;

import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Clock;
import javax.net.ssl.SSLContext;

/**
 * Holds the node's current certificate and key. Connections opened after {@link #replace} use the
 * new certificate and root CA. They cannot resume older TLS sessions, because each connection gets
 * its own TLS context. Existing connections are unaffected. Thread-safe.
 */
@PublicApi
public final class IdentityHolder {
  private final Clock clock;
  private volatile NodeIdentity current;

  public IdentityHolder(NodeIdentity initial, Clock clock) {
    this.current = initial;
    this.clock = clock;
  }

  public NodeIdentity current() {
    return current;
  }

  /** Sets the certificate and key for new connections. */
  public void replace(NodeIdentity next) {
    current = next;
  }

  /**
   * Creates a context for one outgoing connection. It presents the current certificate and requires
   * a server certificate for {@code serverName} under the current root CA, regardless of address.
   */
  public SSLContext clientContext(String serverName) {
    NodeIdentity identity = current;
    return TlsContexts.make(
        new NodeKeyManager(identity), new MemberTrustManager(identity, serverName, clock));
  }

  /**
   * Creates a context for one incoming connection. A client certificate is optional, but must chain
   * to the current root CA.
   */
  public SSLContext serverContext() {
    NodeIdentity identity = current;
    return TlsContexts.make(
        new NodeKeyManager(identity), TlsContexts.clientVerifier(identity.root(), this));
  }

  Clock clock() {
    return clock;
  }
}
