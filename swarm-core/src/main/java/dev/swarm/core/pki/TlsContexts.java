package dev.swarm.core.pki;

import dev.swarm.core.api.Clock;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Creates TLS contexts. The public methods are for a machine that has no certificate yet. */
public final class TlsContexts {
  /**
   * The JDK issues no session tickets if sessions last more than 7 days. A ticket would be useless,
   * because each connection has its own context.
   */
  private static final int NO_TICKETS_SECONDS = 8 * 24 * 60 * 60;

  private TlsContexts() {}

  /**
   * Creates a TLS client context that presents no certificate. The server's certificate must name
   * {@code serverName} and chain to {@code root}.
   */
  public static SSLContext anonymous(RootCertificate root, String serverName, Clock clock) {
    return make(null, new PeerTrustManager(root, serverName, clock));
  }

  /**
   * Creates a context that trusts any server. Use it only to fetch a root CA certificate whose
   * digest is then compared with a join token.
   */
  public static SSLContext unverified() {
    return make(null, new UnverifiedTrustManager());
  }

  /** Returns the checks that a server applies to client certificates, with the node's clock. */
  public static X509ExtendedTrustManager clientVerifier(RootCertificate root, IdentityHolder node) {
    return new PeerTrustManager(root, PeerIdentity.MANAGER_NAME, node.clock());
  }

  static SSLContext make(@Nullable KeyManager keys, X509ExtendedTrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      KeyManager[] keyManagers = keys == null ? new KeyManager[0] : new KeyManager[] {keys};
      context.init(keyManagers, new TrustManager[] {trust}, null);
      context.getServerSessionContext().setSessionTimeout(NO_TICKETS_SECONDS);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime has no TLS", e);
    }
  }
}
