package dev.swarm.core.pki;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/**
 * The content of an X.509 certificate that has yet to be signed.
 *
 * @param subject an encoded name, as from {@link NamePart}
 * @param extensions results of {@link Extensions}
 */
record CertificateDraft(
    byte[] subject,
    PublicKey publicKey,
    Instant from,
    Instant until,
    BigInteger serial,
    List<byte[]> extensions) {
  private static final BigInteger VERSION_3 = BigInteger.TWO;

  // One bit less than 20 octets, top bit set: always positive, never longer than 20 octets.
  private static final int SERIAL_BITS = 159;

  static BigInteger randomSerial(SecureRandom random) {
    return new BigInteger(SERIAL_BITS, random).setBit(SERIAL_BITS - 1);
  }

  X509Certificate selfSign(PrivateKey key, SecureRandom random)
      throws GeneralSecurityException, CredentialException {
    return sign(subject, key, random);
  }

  X509Certificate sign(X509Certificate issuer, PrivateKey issuerKey, SecureRandom random)
      throws GeneralSecurityException, CredentialException {
    return sign(issuer.getSubjectX500Principal().getEncoded(), issuerKey, random);
  }

  private X509Certificate sign(byte[] issuer, PrivateKey key, SecureRandom random)
      throws GeneralSecurityException, CredentialException {
    byte[] content =
        Der.sequence(
            Der.wrapped(0, Der.integer(VERSION_3)),
            Der.integer(serial),
            Signatures.algorithm(key),
            issuer,
            Der.sequence(Der.time(from), Der.time(until)),
            subject,
            publicKey.getEncoded(),
            Der.wrapped(3, Der.sequence(extensions)));
    return PemCodec.certificate(Signatures.sign(content, key, random), "the new certificate");
  }
}
