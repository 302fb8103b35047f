package dev.swarm.core.pki;

import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.NodeRole;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Credentials of a node: trusted root, certificate chain and private key, checked to belong
 * together. Immutable.
 */
@PublicApi
public final class NodeIdentity {
  private static final double RENEW_FROM = 0.5;
  private static final double RENEW_UNTIL = 0.8;

  private final RootCertificate root;
  private final CertificateChain chain;
  private final PrivateKey key;
  private final PeerIdentity self;
  private final X509Certificate issuingRoot;

  private NodeIdentity(
      RootCertificate root,
      CertificateChain chain,
      PrivateKey key,
      PeerIdentity self,
      X509Certificate issuingRoot) {
    this.root = root;
    this.chain = chain;
    this.key = key;
    this.self = self;
    this.issuingRoot = issuingRoot;
  }

  /**
   * Assembles and verifies an identity. Expiry is not checked, so that a node can load an expired
   * certificate and report it; see {@link #requireValidAt}.
   *
   * @param chainPem the leaf first, each certificate signed by the next
   * @throws CredentialException if a part is malformed, the key does not match, the chain does not
   *     lead to {@code root}, or the leaf does not name cluster, role and node
   */
  public static NodeIdentity of(RootCertificate root, byte[] chainPem, PrivateKey key)
      throws CredentialException {
    return of(root, CertificateChain.parse(chainPem), key);
  }

  private static NodeIdentity of(RootCertificate root, CertificateChain chain, PrivateKey key)
      throws CredentialException {
    if (!PrivateKeys.match(chain.leaf().getPublicKey(), key)) {
      throw new CredentialException("the node's key does not belong to its certificate");
    }
    X509Certificate issuingRoot = chain.requireSignedBy(root, chain.allBegun());
    return new NodeIdentity(root, chain, key, PeerIdentity.of(chain.leaf()), issuingRoot);
  }

  /**
   * Returns the same certificate and key with different trusted root CAs.
   *
   * @throws CredentialException if the certificate does not chain to {@code next}
   */
  public NodeIdentity withRoot(RootCertificate next) throws CredentialException {
    return of(next, chain, key);
  }

  public RootCertificate root() {
    return root;
  }

  /** Returns the certificate chain, leaf first. */
  public List<X509Certificate> chain() {
    return chain.certificates();
  }

  /** Returns the certificate chain in PEM. */
  public byte[] chainPem() {
    return chain.pem();
  }

  public PrivateKey key() {
    return key;
  }

  /** Returns the cluster ID, role and node ID in the certificate. */
  public PeerIdentity self() {
    return self;
  }

  /** Returns the identity and serial number that peers see. */
  public PeerCertificate certificate() {
    return new PeerCertificate(self, PeerCertificate.serial(chain.leaf()));
  }

  public String nodeId() {
    return self.nodeId();
  }

  public String clusterId() {
    return self.clusterId();
  }

  public NodeRole role() {
    return self.role();
  }

  public Instant notBefore() {
    return chain.leaf().getNotBefore().toInstant();
  }

  public Instant notAfter() {
    return chain.leaf().getNotAfter().toInstant();
  }

  /**
   * Checks the validity periods of the chain and its root CA.
   *
   * @throws CredentialException naming the certificate that is expired or not yet valid
   */
  public void requireValidAt(Instant now) throws CredentialException {
    chain.requireValid(root, now);
  }

  /** Whether the chain and its root CA are valid at {@code now}. Cheap: compares only dates. */
  public boolean isValidAt(Instant now) {
    return CertificateChain.isValidAt(issuingRoot, now) && chain.isValidAt(now);
  }

  /** Returns the DER-encoded subject of the node certificate's issuer. */
  public byte[] issuerSubject() {
    return chain.leaf().getIssuerX500Principal().getEncoded();
  }

  /** Returns the DER-encoded public key of the node certificate's issuer. */
  public byte[] issuerPublicKey() {
    X509Certificate issuer = chain().size() > 1 ? chain().get(1) : issuingRoot;
    return issuer.getPublicKey().getEncoded();
  }

  /**
   * Returns the renewal time, at 50 to 80% of the certificate's lifetime in whole minutes. It may
   * be in the past.
   *
   * @param random jitter from 0 (inclusive) to 1, so that nodes do not renew together
   */
  public Instant renewAt(double random) {
    long minutes = Duration.between(notBefore(), notAfter()).toMinutes();
    double from = minutes * RENEW_FROM;
    double until = minutes * RENEW_UNTIL;
    return notBefore().plus(Duration.ofMinutes((long) (from + random * (until - from))));
  }

  /** Shows only the identity and expiry, never the key. */
  @Override
  public String toString() {
    return "NodeIdentity[" + self + ", until " + notAfter() + "]";
  }
}
