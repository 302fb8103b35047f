package dev.swarm.core.pki;

import dev.swarm.core.PublicApi;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The identity and serial number from the node certificate that a peer presented.
 *
 * @param serial in hexadecimal; empty if the forwarding manager did not send it
 */
@PublicApi
public record PeerCertificate(PeerIdentity holder, String serial) {
  private static final int HEXADECIMAL = 16;

  /**
   * Reads the leaf of the chain that a TLS peer presented.
   *
   * @throws CredentialException if the subject lacks a single valid cluster, role or node
   */
  public static PeerCertificate ofChain(List<X509Certificate> chain) throws CredentialException {
    return new PeerCertificate(PeerIdentity.ofChain(chain), serial(chain.getFirst()));
  }

  static String serial(X509Certificate leaf) {
    return leaf.getSerialNumber().toString(HEXADECIMAL);
  }
}
