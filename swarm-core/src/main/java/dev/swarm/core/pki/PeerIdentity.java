package dev.swarm.core.pki;

import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.NodeRole;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;

/**
 * The cluster ID, role and node ID in a node certificate's subject.
 *
 * @param clusterId the subject's O
 * @param role the subject's OU: the role the node had when the certificate was issued
 * @param nodeId the subject's CN
 */
@PublicApi
public record PeerIdentity(String clusterId, NodeRole role, String nodeId) {
  /** The OU of a manager's certificate, and the TLS server name that clients verify. */
  public static final String MANAGER_NAME = "swarm-manager";

  /** The OU of a worker's certificate. */
  public static final String WORKER_NAME = "swarm-worker";

  /** The root CA's common name, and the TLS server name that a joining node verifies. */
  public static final String CA_NAME = "swarm-ca";

  private static final int PART_LENGTH_MAX = 128;

  public PeerIdentity {
    if (role == NodeRole.UNRECOGNIZED) {
      throw new IllegalArgumentException("the role of a node must be worker or manager");
    }
  }

  /**
   * Reads the subject of a leaf certificate.
   *
   * @throws CredentialException if it lacks a single valid cluster, role or node
   */
  public static PeerIdentity of(X509Certificate leaf) throws CredentialException {
    X500Name subject = subject(leaf);
    String unit = part(subject, BCStyle.OU, "a role");
    NodeRole role =
        role(unit)
            .orElseThrow(
                () -> new CredentialException("the certificate names an unknown role: " + unit));
    return new PeerIdentity(
        part(subject, BCStyle.O, "a cluster"), role, part(subject, BCStyle.CN, "a node"));
  }

  /** Reads the identity from the leaf of a TLS peer's chain. */
  public static PeerIdentity ofChain(List<X509Certificate> chain) throws CredentialException {
    if (chain.isEmpty()) {
      throw new CredentialException("the peer presented no certificate");
    }
    return of(chain.getFirst());
  }

  /** Returns the OU value for {@code role}. */
  public static String roleName(NodeRole role) {
    return switch (role) {
      case MANAGER -> MANAGER_NAME;
      case WORKER -> WORKER_NAME;
      case UNRECOGNIZED ->
          throw new IllegalArgumentException("the role of a node must be worker or manager");
    };
  }

  /** Returns the role for the OU value {@code name}, if it is known. */
  public static Optional<NodeRole> role(String name) {
    return switch (name) {
      case MANAGER_NAME -> Optional.of(NodeRole.MANAGER);
      case WORKER_NAME -> Optional.of(NodeRole.WORKER);
      default -> Optional.empty();
    };
  }

  private static X500Name subject(X509Certificate leaf) {
    return X500Name.getInstance(leaf.getSubjectX500Principal().getEncoded());
  }

  private static String part(X500Name subject, ASN1ObjectIdentifier type, String what)
      throws CredentialException {
    RDN[] named = subject.getRDNs(type);
    if (Arrays.stream(named).anyMatch(RDN::isMultiValued)) {
      throw new CredentialException(
          "the node certificate's subject has a multi-valued name component (RDN), which"
              + " is not supported");
    }
    List<String> values =
        Arrays.stream(named)
            .map(RDN::getFirst)
            .map(value -> IETFUtils.valueToString(value.getValue()))
            .toList();
    if (values.size() != 1) {
      throw new CredentialException(
          "the certificate must name exactly one " + what.substring(what.indexOf(' ') + 1));
    }
    String value = values.getFirst();
    if (value.isEmpty() || value.length() > PART_LENGTH_MAX) {
      throw new CredentialException("the certificate does not name " + what);
    }
    return value;
  }
}
