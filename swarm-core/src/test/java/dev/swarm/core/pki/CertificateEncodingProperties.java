package dev.swarm.core.pki;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import docker.swarmkit.v1.NodeRole;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/** Compares Swarm's encodings with Bouncy Castle's, byte for byte. */
class CertificateEncodingProperties {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final long END_OF_YEAR_9999 = 253_402_300_799L;
  private static final SecureRandom RANDOM = new SeededSecureRandom(1);
  private static final KeyPair KEYS = PrivateKeys.generate(RANDOM);

  @Property(tries = 100)
  void valueOfAnyLengthIsEncodedAndRead(@ForAll @IntRange(max = 70_000) int length)
      throws Exception {
    byte[] der = Der.value(Der.OCTET_STRING, new byte[length]);

    assertArrayEquals(new DEROctetString(new byte[length]).getEncoded(), der);
    assertEquals(length, DerElement.parse(der).content().length);
    byte[] truncated = Arrays.copyOf(der, der.length - 1);
    assertThrows(CredentialException.class, () -> DerElement.parse(truncated));
  }

  @Property(tries = 100)
  void objectIdentifierIsEncoded(@ForAll @IntRange int number) throws Exception {
    assertArrayEquals(
        new ASN1ObjectIdentifier("1.2." + number).getEncoded(), Der.oid(1, 2, number));
  }

  @Property(tries = 100)
  void timeIsEncoded(@ForAll @LongRange(max = END_OF_YEAR_9999) long seconds) throws Exception {
    Instant lastShortYear = Instant.parse("2049-12-31T23:59:59Z");
    for (Instant time :
        List.of(Instant.ofEpochSecond(seconds), lastShortYear, lastShortYear.plusSeconds(1))) {
      assertArrayEquals(new Time(Date.from(time)).getEncoded(), Der.time(time.plusMillis(999)));
    }
  }

  @Example
  void rootAndNodeCertificatesAreEncoded() throws Exception {
    var utils = new JcaX509ExtensionUtils();
    CertificateAuthority authority = CertificateAuthority.create(NOW, RANDOM);
    X509Certificate root = authority.root().certificates().getFirst();
    var node = new PeerIdentity("cluster", NodeRole.WORKER, "node");
    var validity = new Validity(Duration.ofDays(90), Duration.ofHours(1));
    byte[] pem =
        authority.issue(CertificateRequest.create(KEYS, RANDOM), node, validity, NOW, RANDOM);
    X509Certificate leaf = CertificateChain.parse(pem).leaf();

    assertContent(
        root,
        like(root, "CN=swarm-ca")
            .addExtension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
            .addExtension(
                Extension.subjectKeyIdentifier,
                false,
                utils.createSubjectKeyIdentifier(root.getPublicKey())));
    KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    GeneralName[] names = {
      new GeneralName(GeneralName.dNSName, "swarm-worker"),
      new GeneralName(GeneralName.dNSName, "node")
    };
    assertContent(
        leaf,
        like(leaf, "O=cluster,OU=swarm-worker,CN=node")
            .addExtension(
                Extension.keyUsage,
                true,
                new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment))
            .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
            .addExtension(
                Extension.subjectKeyIdentifier,
                false,
                utils.createSubjectKeyIdentifier(KEYS.getPublic()))
            .addExtension(
                Extension.authorityKeyIdentifier,
                false,
                utils.createAuthorityKeyIdentifier(root.getPublicKey()))
            .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names)));
    assertEquals(node, PeerIdentity.of(leaf));
  }

  @Example
  void signingRequestIsEncoded() throws Exception {
    byte[] pem = CertificateRequest.create(KEYS, RANDOM).pem();
    var expected =
        new JcaPKCS10CertificationRequestBuilder(new X500Name(""), KEYS.getPublic())
            .build(signer())
            .toASN1Structure();

    DerElement request = DerElement.parse(PemCodec.parse(pem, 4096, "it").getFirst().der());
    assertArrayEquals(
        expected.getCertificationRequestInfo().getEncoded(),
        Der.sequence(request.child(0).content()));
  }

  private static X509v3CertificateBuilder like(X509Certificate certificate, String subject) {
    BigInteger serial = certificate.getSerialNumber();
    return new JcaX509v3CertificateBuilder(
        new X500Name("CN=swarm-ca"),
        serial,
        certificate.getNotBefore(),
        certificate.getNotAfter(),
        new X500Name(subject),
        certificate.getPublicKey());
  }

  private static void assertContent(X509Certificate actual, X509v3CertificateBuilder expected)
      throws Exception {
    assertArrayEquals(
        expected.build(signer()).toASN1Structure().getTBSCertificate().getEncoded(),
        actual.getTBSCertificate());
  }

  private static ContentSigner signer() throws Exception {
    return new JcaContentSignerBuilder("SHA256withECDSA").build(KEYS.getPrivate());
  }
}
