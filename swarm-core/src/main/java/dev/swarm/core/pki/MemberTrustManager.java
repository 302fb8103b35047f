package dev.swarm.core.pki;

import dev.swarm.core.api.Clock;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;

/**
 * Verifies a manager for a member of the swarm. A node that missed the end of a root CA rotation
 * still trusts the old root, but its own chain has the cross-signed new root. With that certificate
 * it can verify the managers, which then send it the new root.
 */
final class MemberTrustManager extends PeerTrustManager {
  private final NodeIdentity node;

  MemberTrustManager(NodeIdentity node, String serverName, Clock clock) {
    super(node.root(), serverName, clock);
    this.node = node;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      super.checkServerTrusted(chain, authType);
    } catch (CertificateException e) {
      if (!(e.getCause() instanceof CredentialException cause && cause.isOtherRoot())) {
        throw e;
      }
      checkCrossSigned(chain, authType);
    }
  }

  private void checkCrossSigned(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      super.checkServerTrusted(
          Stream.concat(Stream.of(chain), node.chain().stream().skip(1))
              .toArray(X509Certificate[]::new),
          authType);
    } catch (CertificateException e) {
      // A cause would replace this message in the daemon log.
      CertificateException advice =
          new CertificateException(
              "%s. If the root CA changed while this node was offline, run 'swarm node readmit %s' on a manager, then run the printed command on this node"
                  .formatted(e.getMessage(), node.nodeId()));
      advice.addSuppressed(e);
      throw advice;
    }
  }
}
