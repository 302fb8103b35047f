package dev.swarm.core.pki;

import dev.swarm.core.PublicApi;
import dev.swarm.core.Sha256;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/**
 * The cluster's trusted root CA certificates, as a PEM bundle. Its exact bytes are kept because
 * join tokens contain their digest.
 */
@PublicApi
public final class RootCertificate {
  /** The largest bundle accepted, in bytes. */
  public static final int BYTES_MAX = 64 * 1024;

  private static final String WHAT = "the root certificate";
  private final byte[] pem;
  private final List<X509Certificate> certificates;
  private final String digest;

  private RootCertificate(byte[] pem, List<X509Certificate> certificates) {
    this.pem = pem;
    this.certificates = certificates;
    this.digest = Base36.encode(Sha256.of(pem), JoinToken.DIGEST_DIGITS);
  }

  /**
   * Parses a bundle without checking dates; see {@link #requireValidAt}.
   *
   * @throws CredentialException if it is too large, malformed, or one of its certificates is not a
   *     self-signed CA with SHA-256, 384 or 512 over RSA or ECDSA
   */
  public static RootCertificate parse(byte[] pem) throws CredentialException {
    List<X509Certificate> certificates = PemCodec.certificates(pem, BYTES_MAX, WHAT);
    for (X509Certificate certificate : certificates) {
      requireRoot(certificate);
    }
    return new RootCertificate(pem.clone(), certificates);
  }

  /** Returns this bundle followed by {@code other}, to trust both during a root CA rotation. */
  public RootCertificate and(RootCertificate other) {
    var both = new ByteArrayOutputStream();
    both.writeBytes(pem);
    if (pem[pem.length - 1] != '\n') {
      both.write('\n');
    }
    both.writeBytes(other.pem);
    try {
      return parse(both.toByteArray());
    } catch (CredentialException e) {
      throw new IllegalArgumentException("cannot merge the two root certificate bundles", e);
    }
  }

  /** The bundle's exact bytes. */
  public byte[] pem() {
    return pem.clone();
  }

  /** Returns the SHA-256 of {@link #pem} as 50 base 36 digits, the form used in join tokens. */
  public String digest() {
    return digest;
  }

  /** Returns the first root CA's DER-encoded public key. */
  public byte[] publicKey() {
    return certificates.getFirst().getPublicKey().getEncoded();
  }

  /** Returns the certificates in bundle order; never empty. */
  public List<X509Certificate> certificates() {
    return certificates;
  }

  /**
   * Checks the dates of every root.
   *
   * @throws CredentialException if one is not yet, or no longer, valid at {@code now}
   */
  public void requireValidAt(Instant now) throws CredentialException {
    for (X509Certificate certificate : certificates) {
      CertificateChain.requireValidAt(certificate, now, WHAT);
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RootCertificate root && Arrays.equals(pem, root.pem);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(pem);
  }

  @Override
  public String toString() {
    return "RootCertificate[" + digest + "]";
  }

  private static void requireRoot(X509Certificate certificate) throws CredentialException {
    if (certificate.getBasicConstraints() < 0) {
      throw new CredentialException(WHAT + " is not a certificate authority");
    }
    if (!CertificateChain.SIGNATURES.contains(certificate.getSigAlgName())) {
      throw new CredentialException(
          WHAT + " has an unsupported signature algorithm: " + certificate.getSigAlgName());
    }
    CertificateChain.requireSupportedCurve(certificate, WHAT);
    try {
      // A null provider selects the JVM's.
      certificate.verify(certificate.getPublicKey(), NativeCrypto.provider().orElse(null));
    } catch (GeneralSecurityException e) {
      throw new CredentialException(WHAT + " is not self-signed", e);
    }
  }
}
