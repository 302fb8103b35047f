package dev.swarm.core.pki;

import dev.swarm.core.net.IpLiteral;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.util.IPAddress;

/**
 * The CA of the users' certificates, and of the server certificates that managers present to users.
 * No node trusts it, and a rotation of the nodes' CA does not affect it. Immutable.
 */
public final class UserAuthority {
  /** A name in every server certificate. A client of the gRPC port must send it in SNI. */
  public static final String SERVER_NAME = "swarm-users";

  // The CA outlives every user, even if it was created by a manager with a wrong clock.
  private static final Instant FROM = Instant.parse("2020-01-01T00:00:00Z");
  private static final Instant UNTIL = Instant.parse("9999-12-31T23:59:59Z");

  private static final Duration BACKDATE = Duration.ofDays(1);
  private static final Duration SERVER_LIFETIME = Duration.ofDays(90);
  private static final String LABEL = "[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?";
  private static final Pattern HOST_NAME = Pattern.compile(LABEL + "(?:\\." + LABEL + ")*");
  private static final int HOST_NAME_CHARS_MAX = 253;

  private final X509Certificate certificate;
  private final PrivateKey key;

  private UserAuthority(X509Certificate certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  /** Creates a CA with an ECDSA P-256 key. */
  public static UserAuthority create(SecureRandom random) {
    KeyPair keys = PrivateKeys.generate(random);
    X500Name name = new X500NameBuilder().addRDN(BCStyle.CN, "swarm-users-ca").build();
    try {
      var builder =
          CertificateAuthority.builder(
              name, name, keys.getPublic(), FROM, UNTIL, CertificateAuthority.serial(random));
      CertificateAuthority.addAuthorityExtensions(
          builder, new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
      return new UserAuthority(
          CertificateAuthority.sign(builder, keys.getPrivate(), random), keys.getPrivate());
    } catch (CredentialException | IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot create the certificate of the users' CA", e);
    }
  }

  /** Loads the results of {@link #certificatePem} and {@link #keyPem}. */
  public static UserAuthority load(byte[] certificatePem, byte[] keyPem) {
    try {
      return new UserAuthority(
          CertificateChain.parse(certificatePem).leaf(), PrivateKeys.decode(keyPem));
    } catch (CredentialException e) {
      throw new IllegalStateException("the users' CA in the cluster state is malformed", e);
    }
  }

  /** Whether a server certificate can contain {@code name}, a host name or an IP address. */
  public static boolean isServerName(String name) {
    return name.length() <= HOST_NAME_CHARS_MAX
        && (address(name).isPresent() || HOST_NAME.matcher(name).matches());
  }

  /** Requires both parsers to agree, because the JDK alone takes "1" for an address. */
  private static Optional<byte[]> address(String name) {
    return IPAddress.isValid(name)
        ? IpLiteral.parse(name).map(InetAddress::getAddress)
        : Optional.empty();
  }

  private static GeneralName alternativeName(String name) {
    return address(name)
        .map(bytes -> new GeneralName(GeneralName.iPAddress, new DEROctetString(bytes)))
        .orElseGet(() -> new GeneralName(GeneralName.dNSName, name));
  }

  public X509Certificate certificate() {
    return certificate;
  }

  public byte[] certificatePem() {
    return new CertificateChain(List.of(certificate)).pem();
  }

  /** Returns the key as unencrypted PKCS#8 PEM, which must go only to the cluster state. */
  public byte[] keyPem() {
    return PrivateKeys.encode(key);
  }

  /**
   * Signs a user's certificate. Its dates only inform clients; the managers use the stored expiry.
   */
  public X509Certificate issueUser(
      String name, PublicKey publicKey, Instant now, Instant until, SecureRandom random) {
    X500Name subject =
        new X500NameBuilder()
            .addRDN(BCStyle.OU, UserCertificate.UNIT)
            .addRDN(BCStyle.CN, name)
            .build();
    return issue(subject, publicKey, KeyPurposeId.id_kp_clientAuth, List.of(), now, until, random);
  }

  /** Creates a manager's key and server certificate, for those {@code names} that are valid. */
  public UserServerKeys issueServer(Collection<String> names, Instant now, SecureRandom random) {
    KeyPair keys = PrivateKeys.generate(random);
    List<GeneralName> alternatives =
        Stream.concat(Stream.of(SERVER_NAME), names.stream())
            .filter(UserAuthority::isServerName)
            .distinct()
            .map(UserAuthority::alternativeName)
            .toList();
    X509Certificate leaf =
        issue(
            new X500NameBuilder().addRDN(BCStyle.CN, SERVER_NAME).build(),
            keys.getPublic(),
            KeyPurposeId.id_kp_serverAuth,
            alternatives,
            now,
            now.plus(SERVER_LIFETIME),
            random);
    return new UserServerKeys(keys.getPrivate(), leaf, certificate);
  }

  private X509Certificate issue(
      X500Name subject,
      PublicKey publicKey,
      KeyPurposeId purpose,
      List<GeneralName> names,
      Instant now,
      Instant until,
      SecureRandom random) {
    X500Name issuer = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    try {
      var builder =
          CertificateAuthority.builder(
              issuer,
              subject,
              publicKey,
              now.minus(BACKDATE),
              until,
              CertificateAuthority.serial(random));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purpose));
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate.getPublicKey()));
      if (!names.isEmpty()) {
        builder.addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(names.toArray(new GeneralName[0])));
      }
      return CertificateAuthority.sign(builder, key, random);
    } catch (CredentialException | IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot encode a certificate of the users' CA", e);
    }
  }
}
