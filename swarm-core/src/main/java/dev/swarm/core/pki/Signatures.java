package dev.swarm.core.pki;

import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.ContentVerifierProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;

/**
 * Creates signers and verifiers for certificates and CSRs. Uses the Amazon Corretto Crypto Provider
 * if it is available.
 */
final class Signatures {
  private static final Set<ASN1Encodable> PORTABLE_CURVES =
      Set.of(
          SECObjectIdentifiers.secp256r1,
          SECObjectIdentifiers.secp384r1,
          SECObjectIdentifiers.secp521r1);

  private Signatures() {}

  static ContentSigner signer(PrivateKey key, SecureRandom random)
      throws OperatorCreationException {
    String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    var builder = new JcaContentSignerBuilder(algorithm).setSecureRandom(random);
    NativeCrypto.provider().ifPresent(builder::setProvider);
    return builder.build(key);
  }

  static ContentVerifierProvider verifier(PublicKey key) throws OperatorCreationException {
    var builder = new JcaContentVerifierProviderBuilder();
    NativeCrypto.provider().ifPresent(builder::setProvider);
    return builder.build(key);
  }

  /**
   * Whether {@code key} is an EC key on a curve other than P-256, P-384 and P-521. The native
   * provider supports more curves than the JDK, and all nodes must accept the same certificates.
   */
  static boolean hasUnsupportedCurve(PublicKey key) {
    AlgorithmIdentifier algorithm =
        SubjectPublicKeyInfo.getInstance(key.getEncoded()).getAlgorithm();
    ASN1Encodable curve = algorithm.getParameters();
    return algorithm.getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)
        && (curve == null || !PORTABLE_CURVES.contains(curve));
  }
}
