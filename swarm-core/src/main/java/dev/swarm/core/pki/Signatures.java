package dev.swarm.core.pki;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.util.List;

/** Signs certificates and CSRs. Uses the Amazon Corretto Crypto Provider if it is available. */
final class Signatures {
  static final byte[] EC_KEY = Der.oid(1, 2, 840, 10045, 2, 1);

  private static final byte[] SHA256_WITH_ECDSA = Der.oid(1, 2, 840, 10045, 4, 3, 2);
  private static final byte[] SHA256_WITH_RSA = Der.oid(1, 2, 840, 113549, 1, 1, 11);
  private static final byte[] P_256 = Der.oid(1, 2, 840, 10045, 3, 1, 7);
  private static final byte[] P_384 = Der.oid(1, 3, 132, 0, 34);
  private static final byte[] P_521 = Der.oid(1, 3, 132, 0, 35);

  private Signatures() {}

  /** Returns the encoded identifier of the algorithm with which {@code key} signs. */
  static byte[] algorithm(PrivateKey key) {
    return isRsa(key)
        ? Der.sequence(SHA256_WITH_RSA, Der.value(Der.NULL))
        : Der.sequence(SHA256_WITH_ECDSA);
  }

  /** Returns the encoded certificate or CSR: its content, the algorithm and the signature. */
  static byte[] sign(byte[] content, PrivateKey key, SecureRandom random)
      throws GeneralSecurityException {
    Signature signer = NativeCrypto.signature(isRsa(key) ? "SHA256withRSA" : "SHA256withECDSA");
    signer.initSign(key, random);
    signer.update(content);
    return Der.sequence(content, algorithm(key), Der.bitString(signer.sign(), 0));
  }

  private static boolean isRsa(PrivateKey key) {
    return key.getAlgorithm().equals("RSA");
  }

  /**
   * Whether {@code key} is an EC key on a curve other than P-256, P-384 and P-521. The native
   * provider supports more curves than the JDK, and all nodes must accept the same certificates.
   */
  static boolean hasUnsupportedCurve(PublicKey key) throws CredentialException {
    DerElement algorithm = DerElement.parse(key.getEncoded()).child(0);
    if (!algorithm.child(0).hasEncoding(EC_KEY)) {
      return false;
    }
    for (byte[] curve : List.of(P_256, P_384, P_521)) {
      if (algorithm.hasEncoding(Der.sequence(EC_KEY, curve))) {
        return false;
      }
    }
    return true;
  }
}
