package dev.swarm.core.control.node;

import dev.swarm.core.control.cluster.RootRotations;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.RootCA;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/**
 * Lets a manager extend its own certificate with the root CA key, so that it can reach the other
 * managers and ask the leader for a regular one.
 *
 * <p>The manager's state may be outdated, so the extension grants nothing new: it keeps the node's
 * ID, key and serial number, by which the other managers recognize a removed or demoted node. It
 * also covers the old validity period, in case the clock is wrong.
 */
public final class CertificateExtension {
  private static final Duration LIFETIME = Duration.ofDays(1);

  private CertificateExtension() {}

  /**
   * Returns {@code own} with dates that include {@code now}.
   *
   * @throws CredentialException if the node is no manager in {@code state}, the state lacks the
   *     root CA key, or the root CA is not valid at that time
   */
  public static NodeIdentity of(Snapshot state, NodeIdentity own, Instant now, SecureRandom random)
      throws CredentialException {
    if (state.cluster().isEmpty()
        || CertificateStanding.of(state, own.certificate()) != CertificateStanding.MANAGER) {
      throw new CredentialException("its Raft log does not list it as a manager");
    }
    RootCA root = state.cluster().get().object().getRootCa();
    RootCertificate trusted = RootCertificate.parse(root.getCaCert().toByteArray());
    if (root.hasRootRotation()) {
      // The other managers may have finished the rotation since.
      trusted = trusted.and(RootCertificate.parse(RootRotations.signing(root).toByteArray()));
      if (root.getRootRotation().getCaKey().isEmpty()) {
        root = root.toBuilder().clearRootRotation().build();
      }
    }
    if (!root.hasRootRotation() && root.getCaKey().isEmpty()) {
      throw new CredentialException(
          "only an external CA has the root CA key. If no other manager works, have that CA issue"
              + " swarm/certificates/swarm-node.crt in the data directory again, for the same key"
              + " and names, and restart the daemon");
    }
    CertificateAuthority authority = RootRotations.authority(root);
    authority.root().requireValidAt(now);
    Instant from =
        Collections.min(List.of(own.notBefore(), now.minus(Validity.DEFAULT.backdate())));
    Instant until = Collections.max(List.of(own.notAfter(), now.plus(LIFETIME)));
    NodeIdentity extended =
        NodeIdentity.of(trusted, authority.reissue(own, from, until, random), own.key());
    extended.requireValidAt(now);
    return extended;
  }
}
