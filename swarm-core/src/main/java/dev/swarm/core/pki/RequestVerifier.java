package dev.swarm.core.pki;

import static dev.swarm.core.pki.CertificateRequest.WHAT;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;

/** Checks an untrusted CSR. A separate class, so that only a CA's node loads Bouncy Castle. */
final class RequestVerifier {
  private RequestVerifier() {}

  /** Returns the request's public key, if that key is strong and has signed the request. */
  static PublicKey verifiedKey(byte[] der) throws CredentialException {
    try {
      var request = new JcaPKCS10CertificationRequest(der);
      PublicKey key = request.getPublicKey();
      requireStrong(key);
      var verifier = new JcaContentVerifierProviderBuilder();
      NativeCrypto.provider().ifPresent(verifier::setProvider);
      if (!request.isSignatureValid(verifier.build(key))) {
        throw new CredentialException(WHAT + " is not signed by its own key");
      }
      return key;
    } catch (IOException
        | PKCSException
        | OperatorCreationException
        | GeneralSecurityException
        | RuntimeException e) {
      // ASN.1 readers report malformed input with unchecked types.
      throw new CredentialException(WHAT + " is malformed", e);
    }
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
