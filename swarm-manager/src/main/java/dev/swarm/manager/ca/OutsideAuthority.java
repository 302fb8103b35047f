package dev.swarm.manager.ca;

import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PeerIdentity;
import java.net.URI;
import java.util.List;

/** An external CA that holds the root CA key and signs node certificates for the cluster. */
@FunctionalInterface
public interface OutsideAuthority {
  /**
   * Requests a certificate. Blocks for a limited time.
   *
   * @param addresses tried in order until one signs; never empty
   * @return the unverified chain in PEM, leaf first
   * @throws CredentialException if none signs, with a user-facing message
   */
  byte[] sign(List<URI> addresses, CertificateRequest request, PeerIdentity subject)
      throws CredentialException;
}
