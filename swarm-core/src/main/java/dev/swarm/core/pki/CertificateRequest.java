package dev.swarm.core.pki;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/**
 * A certificate signing request (CSR) with a verified signature. Only its public key is used: the
 * manager chooses the subject and names, so requests created here have an empty subject.
 */
public final class CertificateRequest {
  /** The largest request accepted, in bytes; a P-256 one takes about 330. */
  public static final int BYTES_MAX = 16 * 1024;

  private static final String WHAT = "the certificate request";

  private final byte[] pem;
  private final PublicKey publicKey;

  private CertificateRequest(byte[] pem, PublicKey publicKey) {
    this.pem = pem;
    this.publicKey = publicKey;
  }

  public static CertificateRequest create(KeyPair keys, SecureRandom random) {
    try {
      var signer = Signatures.signer(keys.getPrivate(), random);
      var builder = new JcaPKCS10CertificationRequestBuilder(new X500Name(""), keys.getPublic());
      byte[] der = builder.build(signer).getEncoded();
      return new CertificateRequest(
          PemCodec.encode(PemCodec.CERTIFICATE_REQUEST, der), keys.getPublic());
    } catch (OperatorCreationException | IOException e) {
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
    try {
      var request = new JcaPKCS10CertificationRequest(blocks.getFirst().der());
      PublicKey key = request.getPublicKey();
      requireStrong(key);
      if (!request.isSignatureValid(Signatures.verifier(key))) {
        throw new CredentialException(WHAT + " is not signed by its own key");
      }
      return new CertificateRequest(pem.clone(), key);
    } catch (IOException
        | PKCSException
        | OperatorCreationException
        | GeneralSecurityException
        | RuntimeException e) {
      // ASN.1 readers report malformed input with unchecked types.
      throw new CredentialException(WHAT + " is malformed", e);
    }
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

  private static void requireStrong(PublicKey key) throws CredentialException {
    boolean strong =
        switch (key) {
          case ECPublicKey ec -> !Signatures.hasUnsupportedCurve(ec);
          case RSAPublicKey rsa ->
              rsa.getModulus().bitLength() >= 2048 && rsa.getModulus().bitLength() <= 8192;
          default -> false;
        };
    if (!strong) {
      throw new CredentialException(WHAT + " has an unsupported key type or size");
    }
  }
}
