package dev.swarm.core.pki;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;

/**
 * A certificate signing request (CSR) with a verified signature. Only its public key is used: the
 * manager chooses the subject and names, so requests created here have an empty subject.
 */
public final class CertificateRequest {
  /** The largest request accepted, in bytes; a P-256 one takes about 330. */
  public static final int BYTES_MAX = 16 * 1024;

  static final String WHAT = "the certificate request";

  private final byte[] pem;
  private final PublicKey publicKey;

  private CertificateRequest(byte[] pem, PublicKey publicKey) {
    this.pem = pem;
    this.publicKey = publicKey;
  }

  public static CertificateRequest create(KeyPair keys, SecureRandom random) {
    try {
      byte[] version = Der.integer(BigInteger.ZERO);
      byte[] emptySubject = Der.sequence();
      byte[] noAttributes = Der.wrapped(0);
      byte[] content =
          Der.sequence(version, emptySubject, keys.getPublic().getEncoded(), noAttributes);
      byte[] der = Signatures.sign(content, keys.getPrivate(), random);
      return new CertificateRequest(
          PemCodec.encode(PemCodec.CERTIFICATE_REQUEST, der), keys.getPublic());
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "cannot sign a certificate signing request with the private key", e);
    }
  }

  /**
   * Parses and verifies an untrusted CSR.
   *
   * @throws CredentialException if it is too large, malformed, not signed by its own key, or its
   *     key is neither ECDSA on P-256, P-384 or P-521 nor RSA with 2048 to 8192 bits
   */
  public static CertificateRequest parse(byte[] pem) throws CredentialException {
    List<PemCodec.Block> blocks = PemCodec.parse(pem, BYTES_MAX, WHAT);
    if (blocks.size() != 1 || !blocks.getFirst().type().equals(PemCodec.CERTIFICATE_REQUEST)) {
      throw new CredentialException(WHAT + " must be one PEM certificate request");
    }
    return new CertificateRequest(
        pem.clone(), RequestVerifier.verifiedKey(blocks.getFirst().der()));
  }

  /** Returns the exact PEM bytes, which a node compares to recognize its own certificate. */
  public byte[] pem() {
    return pem.clone();
  }

  /**
   * Verifies the chain that an external CA issued for this request.
   *
   * @param chainPem the leaf, then intermediates
   * @return the chain in normalized PEM, so that certificates can be appended
   * @throws CredentialException if it is for another key or node, or not valid under {@code root}
   */
  public byte[] requireAnswer(
      byte[] chainPem, PeerIdentity subject, RootCertificate root, Instant now)
      throws CredentialException {
    CertificateChain chain = CertificateChain.parse(chainPem);
    if (!chain.leaf().getPublicKey().equals(publicKey)) {
      throw new CredentialException(
          "the issued certificate does not match the key in the signing request");
    }
    if (!PeerIdentity.of(chain.leaf()).equals(subject)) {
      throw new CredentialException(
          "the issued certificate does not name the requested node, role and cluster");
    }
    chain.requireValid(root, now);
    return chain.pem();
  }

  public PublicKey publicKey() {
    return publicKey;
  }
}
