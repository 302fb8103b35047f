package dev.swarm.core.pki;

import dev.swarm.core.Sha256;
import dev.swarm.core.base.text.TextDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A web site's certificate with its key.
 *
 * @param pem the chain and the PKCS#8 key, written again so that nothing else is in it
 * @param fingerprint the SHA-256 of the leaf, in hex
 */
public record SiteCertificate(byte[] pem, String fingerprint, Instant notBefore, Instant notAfter) {
  private static final int DNS_NAME = 2;

  /**
   * Rejects what would keep the proxy from starting, or what browsers would not accept for the
   * domain.
   */
  public static SiteCertificate of(String domain, byte[] chainPem, byte[] keyPem, Instant now)
      throws CredentialException {
    CertificateChain chain = CertificateChain.parse(asUtf8(chainPem, "the certificate chain"));
    PrivateKey key = PrivateKeys.decode(asUtf8(keyPem, "the key"));
    X509Certificate leaf = chain.leaf();
    CertificateChain.requireSupportedCurve(leaf, "the certificate");
    if (leaf.getSerialNumber().signum() < 0) {
      throw new CredentialException("the certificate has a negative serial number");
    }
    if (!PrivateKeys.match(leaf.getPublicKey(), key)) {
      throw new CredentialException("the key does not belong to the first certificate");
    }
    if (!covers(leaf, domain)) {
      throw new CredentialException("the certificate is not valid for " + domain);
    }
    if (!leaf.getNotAfter().toInstant().isAfter(now)) {
      throw new CredentialException("the certificate expired at " + leaf.getNotAfter().toInstant());
    }
    ByteArrayOutputStream pem = new ByteArrayOutputStream();
    chain
        .certificates()
        .forEach(each ->
            pem.writeBytes(PemCodec.encode(PemCodec.CERTIFICATE, CertificateChain.der(each))));
    pem.writeBytes(PrivateKeys.encode(key));
    return new SiteCertificate(
        pem.toByteArray(),
        fingerprint(leaf),
        leaf.getNotBefore().toInstant(),
        leaf.getNotAfter().toInstant());
  }

  /** Returns the first certificate of a {@link #pem}; empty if that is malformed. */
  public static Optional<X509Certificate> leafOf(byte[] pem) {
    String text = new String(pem, StandardCharsets.US_ASCII);
    try {
      String chain = text.replaceFirst("(?s)-----BEGIN [A-Z ]*PRIVATE KEY.*", "");
      return Optional.of(CertificateChain.parse(chain.getBytes(StandardCharsets.US_ASCII)).leaf());
    } catch (CredentialException e) {
      return Optional.empty();
    }
  }

  private static byte[] asUtf8(byte[] pem, String name) throws CredentialException {
    try {
      return TextDecoder.decode(pem, name).getBytes(StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new CredentialException(String.valueOf(e.getMessage()), e);
    }
  }

  public static String fingerprint(X509Certificate leaf) {
    return HexFormat.of().formatHex(Sha256.of(CertificateChain.der(leaf)));
  }

  private static boolean covers(X509Certificate leaf, String domain) throws CredentialException {
    String wildcard = "*" + domain.substring(domain.indexOf('.'));
    try {
      return Stream.ofNullable(leaf.getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .filter(name -> name.getFirst().equals(DNS_NAME))
          .map(name -> String.valueOf(name.get(1)))
          .anyMatch(name -> name.equalsIgnoreCase(domain) || name.equalsIgnoreCase(wildcard));
    } catch (CertificateParsingException e) {
      throw new CredentialException("the certificate's names are malformed", e);
    }
  }

  @Override
  public String toString() {
    return "certificate " + fingerprint;
  }
}
