package dev.swarm.core.pki;

import docker.swarmkit.v1.NodeRole;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A root CA certificate with its private key, which issues node certificates. Immutable. The key is
 * the cluster's most sensitive secret.
 */
public final class CertificateAuthority {
  private static final Duration ROOT_LIFETIME = Duration.ofDays(20 * 365);
  private static final Duration BACKDATE = Duration.ofHours(1);

  private final RootCertificate root;
  private final X509Certificate certificate;
  private final PrivateKey key;
  private final List<X509Certificate> intermediates;

  private CertificateAuthority(
      RootCertificate root, PrivateKey key, List<X509Certificate> intermediates) {
    this.root = root;
    this.certificate = root.certificates().getFirst();
    this.key = key;
    this.intermediates = List.copyOf(intermediates);
  }

  /** Creates a root CA named swarm-ca, with an ECDSA P-256 key and 20 years of validity. */
  public static CertificateAuthority create(Instant now, SecureRandom random) {
    KeyPair keys = PrivateKeys.generate(random);
    byte[] name = Der.sequence(NamePart.COMMON_NAME.encode(PeerIdentity.CA_NAME));
    Instant from = now.minus(BACKDATE);
    try {
      var draft =
          new CertificateDraft(
              name,
              keys.getPublic(),
              from,
              from.plus(ROOT_LIFETIME),
              CertificateDraft.randomSerial(random),
              Extensions.ofAuthority(Extensions.keyId(keys.getPublic())));
      X509Certificate root = draft.selfSign(keys.getPrivate(), random);
      return load(
          PemCodec.encode(PemCodec.CERTIFICATE, CertificateChain.der(root)),
          PrivateKeys.encode(keys.getPrivate()));
    } catch (CredentialException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a valid root certificate", e);
    }
  }

  /**
   * Loads an existing root CA.
   *
   * @param rootPem one certificate; its bytes are kept unchanged
   * @param keyPem its unencrypted key
   * @throws CredentialException if either is malformed, or they do not match
   */
  public static CertificateAuthority load(byte[] rootPem, byte[] keyPem)
      throws CredentialException {
    RootCertificate root = RootCertificate.parse(rootPem);
    if (root.certificates().size() != 1) {
      throw new CredentialException("a signing root CA must be a single certificate");
    }
    PrivateKey key = PrivateKeys.decode(keyPem);
    if (!PrivateKeys.match(root.certificates().getFirst().getPublicKey(), key)) {
      throw new CredentialException("the root key does not belong to the root certificate");
    }
    return new CertificateAuthority(root, key, List.of());
  }

  public RootCertificate root() {
    return root;
  }

  /** Returns the key as unencrypted PKCS#8 PEM, which must go only to encrypted storage. */
  public byte[] keyPem() {
    return PrivateKeys.encode(key);
  }

  /**
   * Signs a node's certificate.
   *
   * @return the chain in PEM: the leaf, then the intermediates given to {@link #withIntermediate}
   */
  public byte[] issue(
      CertificateRequest request,
      PeerIdentity subject,
      Validity validity,
      Instant now,
      SecureRandom random) {
    return issue(request, subject, validity, 0, now, random);
  }

  /** Signs a node's certificate, whose serial number ends with the swarm's restore generation. */
  public byte[] issue(
      CertificateRequest request,
      PeerIdentity subject,
      Validity validity,
      int generation,
      Instant now,
      SecureRandom random) {
    Instant from = now.minus(validity.backdate());
    BigInteger serial =
        CertificateDraft.randomSerial(random)
            .shiftRight(Integer.SIZE)
            .shiftLeft(Integer.SIZE)
            .add(BigInteger.valueOf(generation));
    return issue(request.publicKey(), subject, serial, from, now.plus(validity.lifetime()), random);
  }

  /** Whether a hexadecimal serial number was issued in a restore generation. */
  public static boolean isOfGeneration(String serial, int generation) {
    return serial.endsWith(HexFormat.of().toHexDigits(generation));
  }

  /**
   * Signs a node's certificate again with other dates. The serial number stays the same, because
   * managers recognize a revoked certificate by that number.
   *
   * @return the chain, as from {@link #issue}
   */
  public byte[] reissue(NodeIdentity node, Instant from, Instant until, SecureRandom random) {
    X509Certificate leaf = node.chain().getFirst();
    return issue(leaf.getPublicKey(), node.self(), leaf.getSerialNumber(), from, until, random);
  }

  private byte[] issue(
      PublicKey publicKey,
      PeerIdentity subject,
      BigInteger serial,
      Instant from,
      Instant until,
      SecureRandom random) {
    Instant end = earlier(until, certificate.getNotAfter().toInstant());
    try {
      var draft =
          new CertificateDraft(
              name(subject), publicKey, from, end, serial, leafExtensions(publicKey, subject));
      List<X509Certificate> chain = new ArrayList<>();
      chain.add(draft.sign(certificate, key, random));
      chain.addAll(intermediates);
      return new CertificateChain(chain).pem();
    } catch (GeneralSecurityException | CredentialException e) {
      throw new IllegalStateException("cannot encode the newly issued certificate", e);
    }
  }

  /**
   * Cross-signs the root CA {@code next}, so that nodes that trust only this root CA accept the
   * certificates it issues.
   *
   * @return one certificate in PEM, for {@link #withIntermediate} of the next CA
   */
  public byte[] crossSign(RootCertificate next, Instant now, SecureRandom random) {
    X509Certificate other = next.certificates().getFirst();
    Instant until = earlier(certificate.getNotAfter().toInstant(), other.getNotAfter().toInstant());
    try {
      List<byte[]> extensions = new ArrayList<>(Extensions.ofAuthority(Extensions.keyId(other)));
      extensions.add(Extensions.authorityKeyId(certificate));
      var draft =
          new CertificateDraft(
              other.getSubjectX500Principal().getEncoded(),
              other.getPublicKey(),
              now.minus(BACKDATE),
              until,
              CertificateDraft.randomSerial(random),
              extensions);
      return PemCodec.encode(
          PemCodec.CERTIFICATE, CertificateChain.der(draft.sign(certificate, key, random)));
    } catch (GeneralSecurityException | CredentialException e) {
      throw new IllegalStateException("cannot encode the cross-signed root CA certificate", e);
    }
  }

  /**
   * Returns a copy that appends {@code crossPem} to every issued chain, for nodes that still trust
   * only the previous root CA.
   *
   * @throws CredentialException if it is malformed or for another key
   */
  public CertificateAuthority withIntermediate(byte[] crossPem) throws CredentialException {
    CertificateChain cross = CertificateChain.parse(crossPem);
    if (!cross.leaf().getPublicKey().equals(certificate.getPublicKey())
        || !cross.leaf().getSubjectX500Principal().equals(certificate.getSubjectX500Principal())) {
      throw new CredentialException(
          "the cross-signed certificate does not match the root CA's key and subject");
    }
    return new CertificateAuthority(root, key, cross.certificates());
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "CertificateAuthority[" + root.digest() + "]";
  }

  private static byte[] name(PeerIdentity subject) {
    return Der.sequence(
        NamePart.ORGANIZATION.encode(subject.clusterId()),
        NamePart.UNIT.encode(PeerIdentity.roleName(subject.role())),
        NamePart.COMMON_NAME.encode(subject.nodeId()));
  }

  private List<byte[]> leafExtensions(PublicKey publicKey, PeerIdentity subject)
      throws CredentialException {
    return List.of(
        Extensions.keyUsage(Extensions.DIGITAL_SIGNATURE | Extensions.KEY_ENCIPHERMENT),
        Extensions.extendedKeyUsage(Extensions.SERVER_AUTH, Extensions.CLIENT_AUTH),
        Extensions.notAuthority(),
        Extensions.subjectKeyId(Extensions.keyId(publicKey)),
        Extensions.authorityKeyId(certificate),
        Extensions.alternativeNames(names(subject)));
  }

  /** Returns a node certificate's DNS names: role, node ID and, for managers, the CA's name. */
  private static List<byte[]> names(PeerIdentity subject) {
    List<byte[]> names = new ArrayList<>();
    names.add(Extensions.dnsName(PeerIdentity.roleName(subject.role())));
    names.add(Extensions.dnsName(subject.nodeId()));
    if (subject.role() == NodeRole.MANAGER) {
      names.add(Extensions.dnsName(PeerIdentity.CA_NAME));
    }
    return names;
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }
}
