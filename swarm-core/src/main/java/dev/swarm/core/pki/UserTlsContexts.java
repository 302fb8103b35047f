package dev.swarm.core.pki;

import dev.swarm.core.api.Clock;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Creates the TLS contexts for connections between users and managers. */
public final class UserTlsContexts {
  private static final SNIHostName USERS = new SNIHostName(UserAuthority.SERVER_NAME);

  private UserTlsContexts() {}

  /**
   * Creates a context for a port that serves only users. A client certificate must be a user's from
   * this swarm, but may be revoked or expired.
   */
  public static SSLContext server(UserServerKeys keys, Clock clock) {
    return TlsContexts.make(
        new NodeKeyManager(keys.presented()),
        new PeerTrustManager(root(keys.authority()), UserAuthority.SERVER_NAME, clock) {
          @Override
          public void checkClientTrusted(X509Certificate[] chain, String authType)
              throws CertificateException {
            keys.checkUser(chain);
          }
        });
  }

  /**
   * Creates a context for one connection to the managers' gRPC port. A client that asks for {@link
   * UserAuthority#SERVER_NAME} is served like {@link #server}, and any other as a node.
   */
  public static SSLContext sharedWithNodes(UserServerKeys keys, IdentityHolder node) {
    NodeIdentity identity = node.current();
    return TlsContexts.make(sharedKeys(keys, identity), sharedVerifier(keys, identity, node));
  }

  /** Returns the certificates of {@link #sharedWithNodes}, for any number of connections. */
  public static X509ExtendedKeyManager sharedKeys(UserServerKeys keys, NodeIdentity identity) {
    return new NodeKeyManager(
        NodeKeyManager.Keys.of(identity), keys.presented(), UserTlsContexts::asksForUsers);
  }

  /** Returns the checks of {@link #sharedWithNodes}, with the node's clock. */
  public static X509ExtendedTrustManager sharedVerifier(
      UserServerKeys keys, NodeIdentity identity, IdentityHolder node) {
    return new PeerTrustManager(identity.root(), PeerIdentity.MANAGER_NAME, node.clock()) {
      @Override
      public void checkClientTrusted(
          X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
          throws CertificateException {
        if (asksForUsers(engine)) {
          keys.checkUser(chain);
        } else {
          checkClientTrusted(chain, authType);
        }
      }
    };
  }

  /**
   * Creates a user's client context, which accepts any manager of the swarm at any address.
   *
   * @param rejected receives the reason for each server whose certificate is not accepted
   */
  public static SSLContext client(
      PrivateKey key,
      X509Certificate certificate,
      X509Certificate authority,
      Clock clock,
      Consumer<String> rejected) {
    return TlsContexts.make(
        new NodeKeyManager(new NodeKeyManager.Keys(key, List.of(certificate))),
        new PeerTrustManager(root(authority), UserAuthority.SERVER_NAME, clock) {
          @Override
          public void checkServerTrusted(X509Certificate[] chain, String authType)
              throws CertificateException {
            try {
              super.checkServerTrusted(chain, authType);
            } catch (CertificateException e) {
              rejected.accept(explain(chain[0], authority, e));
              throw e;
            }
          }
        });
  }

  private static String explain(
      X509Certificate server, X509Certificate authority, CertificateException failure) {
    if (!server.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
      return "it does not accept users; run 'swarm user enable' on a manager";
    }
    try {
      server.verify(authority.getPublicKey());
      return String.valueOf(failure.getMessage());
    } catch (GeneralSecurityException e) {
      return "the credential belongs to another swarm; ask an administrator for a new one";
    }
  }

  private static boolean asksForUsers(@Nullable SSLEngine engine) {
    return engine != null
        && engine.getHandshakeSession() instanceof ExtendedSSLSession session
        && session.getRequestedServerNames().contains(USERS);
  }

  private static RootCertificate root(X509Certificate authority) {
    try {
      return RootCertificate.parse(new CertificateChain(List.of(authority)).pem());
    } catch (CredentialException e) {
      throw new IllegalArgumentException("cannot use the users' CA: " + e.getMessage(), e);
    }
  }
}
