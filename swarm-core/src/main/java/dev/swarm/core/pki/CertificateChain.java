package dev.swarm.core.pki;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXCertPathValidatorResult;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A non-empty X.509 chain: a leaf certificate followed by its intermediates. */
public record CertificateChain(List<X509Certificate> certificates) {
  /** The most certificates accepted in a peer's chain; a root CA rotation needs two. */
  static final int LENGTH_MAX = 8;

  static final int BYTES_MAX = 64 * 1024;

  /** The accepted signature algorithms, which Docker Engine accepts too. */
  static final Set<String> SIGNATURES =
      Set.of(
          "SHA256withECDSA",
          "SHA384withECDSA",
          "SHA512withECDSA",
          "SHA256withRSA",
          "SHA384withRSA",
          "SHA512withRSA");

  static final String OTHER_ROOT =
      "the certificate is not signed by this cluster's root certificate";

  private static final String WHAT = "the certificate chain";

  /** The extended key usage required of the leaf. */
  enum Purpose {
    SERVER("1.3.6.1.5.5.7.3.1"),
    CLIENT("1.3.6.1.5.5.7.3.2");

    private final String oid;

    Purpose(String oid) {
      this.oid = oid;
    }
  }

  public CertificateChain {
    if (certificates.isEmpty()) {
      throw new IllegalArgumentException("a certificate chain must not be empty");
    }
    certificates = List.copyOf(certificates);
  }

  public static CertificateChain parse(byte[] pem) throws CredentialException {
    return new CertificateChain(PemCodec.certificates(pem, BYTES_MAX, WHAT));
  }

  X509Certificate leaf() {
    return certificates.getFirst();
  }

  byte[] pem() {
    var out = new ByteArrayOutputStream();
    for (X509Certificate certificate : certificates) {
      out.writeBytes(PemCodec.encode(PemCodec.CERTIFICATE, der(certificate)));
    }
    return out.toByteArray();
  }

  /** Returns the latest notBefore time in the chain. */
  Instant allBegun() {
    return certificates.stream()
        .map(certificate -> certificate.getNotBefore().toInstant())
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  /**
   * Validates the chain at {@code at} and returns the root CA that anchors it. Surplus
   * intermediates are ignored, since a node that trusts the new root CA needs no cross-signed
   * certificate. The root CA's own dates are not checked.
   *
   * @throws CredentialException if the chain does not lead to {@code root}, or is not valid at that
   *     time
   */
  X509Certificate requireSignedBy(RootCertificate root, Instant at) throws CredentialException {
    if (certificates.size() > LENGTH_MAX) {
      throw new CredentialException(WHAT + " has more than " + LENGTH_MAX + " certificates");
    }
    for (X509Certificate certificate : certificates) {
      requireValidAt(certificate, at, "the certificate");
      requireSupportedCurve(certificate, "the certificate");
      if (!SIGNATURES.contains(certificate.getSigAlgName())) {
        throw new CredentialException(
            "the certificate has an unsupported signature algorithm: "
                + certificate.getSigAlgName());
      }
    }
    Optional<X509Certificate> anchor = Optional.empty();
    for (int length = 1; length <= certificates.size() && anchor.isEmpty(); length++) {
      anchor = anchor(certificates.subList(0, length), root, at);
    }
    return anchor.orElseThrow(CredentialException::otherRoot);
  }

  /** Like {@link #requireSignedBy}, but also checks the root CA's dates. */
  void requireValid(RootCertificate root, Instant now) throws CredentialException {
    requireValidAt(requireSignedBy(root, now), now, "the root certificate");
  }

  void requirePurpose(Purpose purpose) throws CredentialException {
    try {
      List<String> usages = leaf().getExtendedKeyUsage();
      if (usages != null && !usages.contains(purpose.oid)) {
        throw new CredentialException("the certificate is not for a TLS " + purpose);
      }
    } catch (CertificateParsingException e) {
      throw new CredentialException("the certificate is malformed", e);
    }
  }

  /** Checks only the dates. */
  public boolean isValidAt(Instant now) {
    return certificates.stream().allMatch(certificate -> isValidAt(certificate, now));
  }

  static boolean isValidAt(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  static void requireValidAt(X509Certificate certificate, Instant now, String what)
      throws CredentialException {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isBefore(from)) {
      throw new CredentialException(
          what + " is not valid before " + from + ": check this machine's clock");
    }
    if (now.isAfter(until)) {
      throw new CredentialException(what + " expired at " + until);
    }
  }

  static void requireSupportedCurve(X509Certificate certificate, String what)
      throws CredentialException {
    if (Signatures.hasUnsupportedCurve(certificate.getPublicKey())) {
      throw new CredentialException(
          what + " has a key on an unsupported elliptic curve: use P-256, P-384 or P-521");
    }
  }

  static byte[] der(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("cannot encode a parsed certificate as DER", e);
    }
  }

  private static Optional<X509Certificate> anchor(
      List<X509Certificate> path, RootCertificate root, Instant now) {
    try {
      var parameters =
          new PKIXParameters(
              root.certificates().stream()
                  .map(certificate -> new TrustAnchor(certificate, null))
                  .collect(Collectors.toSet()));
      parameters.setRevocationEnabled(false);
      parameters.setDate(Date.from(now));
      var result =
          (PKIXCertPathValidatorResult)
              CertPathValidator.getInstance("PKIX")
                  .validate(
                      CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
      return Optional.of(result.getTrustAnchor().getTrustedCert());
    } catch (CertPathValidatorException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime cannot validate certificates", e);
    }
  }
}
