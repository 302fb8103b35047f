package dev.swarm.core.pki;

import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;

/**
 * A root CA certificate with its private key, which issues node certificates. Immutable. The key is
 * the cluster's most sensitive secret.
 */
public final class CertificateAuthority {
  private static final Duration ROOT_LIFETIME = Duration.ofDays(20 * 365);
  private static final Duration BACKDATE = Duration.ofHours(1);
  // One bit less than 20 octets, top bit set: always positive, never longer than 20 octets.
  private static final int SERIAL_BITS = 159;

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
    X500Name name = new X500NameBuilder().addRDN(BCStyle.CN, PeerIdentity.CA_NAME).build();
    Instant from = now.minus(BACKDATE);
    try {
      var builder =
          builder(name, name, keys.getPublic(), from, from.plus(ROOT_LIFETIME), serial(random));
      addAuthorityExtensions(
          builder, new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
      X509Certificate root = sign(builder, keys.getPrivate(), random);
      return load(
          PemCodec.encode(PemCodec.CERTIFICATE, CertificateChain.der(root)),
          PrivateKeys.encode(keys.getPrivate()));
    } catch (CredentialException | IOException | GeneralSecurityException e) {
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
        serial(random)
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
      var builder = builder(issuer(), name(subject), publicKey, from, end, serial);
      addLeafExtensions(builder, publicKey, subject);
      List<X509Certificate> chain = new ArrayList<>();
      chain.add(sign(builder, key, random));
      chain.addAll(intermediates);
      return new CertificateChain(chain).pem();
    } catch (IOException | GeneralSecurityException | CredentialException e) {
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
    X500Name subject = X500Name.getInstance(other.getSubjectX500Principal().getEncoded());
    try {
      var builder =
          builder(
              issuer(), subject, other.getPublicKey(), now.minus(BACKDATE), until, serial(random));
      addAuthorityExtensions(builder, keyIdentifier(other));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new AuthorityKeyIdentifier(keyIdentifier(certificate).getKeyIdentifier()));
      return PemCodec.encode(
          PemCodec.CERTIFICATE, CertificateChain.der(sign(builder, key, random)));
    } catch (IOException | GeneralSecurityException | CredentialException e) {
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

  /**
   * Returns the certificate's subject key identifier, or derives one from its public key. An
   * external CA may have chosen any identifier.
   */
  private static SubjectKeyIdentifier keyIdentifier(X509Certificate certificate)
      throws IOException, GeneralSecurityException {
    byte[] extension = certificate.getExtensionValue(Extension.subjectKeyIdentifier.getId());
    return extension == null
        ? new JcaX509ExtensionUtils().createSubjectKeyIdentifier(certificate.getPublicKey())
        : SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(extension));
  }

  private X500Name issuer() {
    return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
  }

  private static X500Name name(PeerIdentity subject) {
    return new X500NameBuilder()
        .addRDN(BCStyle.O, subject.clusterId())
        .addRDN(BCStyle.OU, PeerIdentity.roleName(subject.role()))
        .addRDN(BCStyle.CN, subject.nodeId())
        .build();
  }

  static void addAuthorityExtensions(
      X509v3CertificateBuilder builder, SubjectKeyIdentifier keyIdentifier) throws IOException {
    builder.addExtension(
        Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    builder.addExtension(Extension.subjectKeyIdentifier, false, keyIdentifier);
  }

  private void addLeafExtensions(
      X509v3CertificateBuilder builder, PublicKey publicKey, PeerIdentity subject)
      throws IOException, GeneralSecurityException {
    var extensions = new JcaX509ExtensionUtils();
    builder.addExtension(
        Extension.keyUsage,
        true,
        new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment));
    builder.addExtension(
        Extension.extendedKeyUsage,
        false,
        new ExtendedKeyUsage(
            new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
    builder.addExtension(
        Extension.subjectKeyIdentifier, false, extensions.createSubjectKeyIdentifier(publicKey));
    builder.addExtension(
        Extension.authorityKeyIdentifier,
        false,
        new AuthorityKeyIdentifier(keyIdentifier(certificate).getKeyIdentifier()));
    builder.addExtension(Extension.subjectAlternativeName, false, names(subject));
  }

  /** Returns a node certificate's DNS names: role, node ID and, for managers, the CA's name. */
  private static GeneralNames names(PeerIdentity subject) {
    List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.dNSName, PeerIdentity.roleName(subject.role())));
    names.add(new GeneralName(GeneralName.dNSName, subject.nodeId()));
    if (subject.role() == NodeRole.MANAGER) {
      names.add(new GeneralName(GeneralName.dNSName, PeerIdentity.CA_NAME));
    }
    return new GeneralNames(names.toArray(new GeneralName[0]));
  }

  static X509v3CertificateBuilder builder(
      X500Name issuer,
      X500Name subject,
      PublicKey publicKey,
      Instant from,
      Instant until,
      BigInteger serial) {
    return new JcaX509v3CertificateBuilder(
        issuer,
        serial,
        Date.from(from.truncatedTo(ChronoUnit.SECONDS)),
        Date.from(until.truncatedTo(ChronoUnit.SECONDS)),
        subject,
        publicKey);
  }

  static BigInteger serial(SecureRandom random) {
    return new BigInteger(SERIAL_BITS, random).setBit(SERIAL_BITS - 1);
  }

  static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key, SecureRandom random)
      throws IOException, CredentialException {
    try {
      var signer = Signatures.signer(key, random);
      return PemCodec.certificate(builder.build(signer).getEncoded(), "the new certificate");
    } catch (OperatorCreationException e) {
      throw new IllegalStateException("cannot sign a certificate with the root CA key", e);
    }
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }
}
