package dev.swarm.core.pki;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A manager's key and server certificate for connections from users.
 *
 * @param authority the certificate of the users' CA
 */
public record UserServerKeys(
    PrivateKey key, X509Certificate certificate, X509Certificate authority) {
  NodeKeyManager.Keys presented() {
    return new NodeKeyManager.Keys(key, List.of(certificate));
  }

  /**
   * Requires a user's certificate from this CA. Revoked and expired certificates pass, so that
   * their requests can be rejected with a message instead of a TLS alert.
   */
  void checkUser(X509Certificate[] chain) throws CertificateException {
    if (chain.length == 0 || UserCertificate.of(chain[0]).isEmpty()) {
      throw new CertificateException("the peer presented no user certificate");
    }
    try {
      chain[0].verify(authority.getPublicKey());
    } catch (GeneralSecurityException e) {
      throw new CertificateException("the user certificate belongs to another swarm", e);
    }
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "UserServerKeys[until " + certificate.getNotAfter().toInstant() + "]";
  }
}
