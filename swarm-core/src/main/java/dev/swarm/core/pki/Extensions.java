package dev.swarm.core.pki;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;

/** Encodes the extensions of a certificate, as RFC 5280 defines them. */
final class Extensions {
  static final int DIGITAL_SIGNATURE = 0x80;
  static final int KEY_ENCIPHERMENT = 0x20;
  private static final int CERTIFICATE_SIGNING = 0x04;
  private static final int CRL_SIGNING = 0x02;

  static final byte[] SERVER_AUTH = Der.oid(1, 3, 6, 1, 5, 5, 7, 3, 1);
  static final byte[] CLIENT_AUTH = Der.oid(1, 3, 6, 1, 5, 5, 7, 3, 2);

  // The last number of each extension's object identifier, which starts with 2.5.29.
  private static final int SUBJECT_KEY_ID = 14;
  private static final int KEY_USAGE = 15;
  private static final int ALTERNATIVE_NAMES = 17;
  private static final int BASIC_CONSTRAINTS = 19;
  private static final int AUTHORITY_KEY_ID = 35;
  private static final int EXTENDED_KEY_USAGE = 37;

  private Extensions() {}

  /** Returns the extensions of a CA's certificate. */
  static List<byte[]> ofAuthority(byte[] keyId) {
    return List.of(
        keyUsage(CERTIFICATE_SIGNING | CRL_SIGNING),
        critical(BASIC_CONSTRAINTS, Der.sequence(Der.booleanTrue())),
        subjectKeyId(keyId));
  }

  static byte[] notAuthority() {
    return critical(BASIC_CONSTRAINTS, Der.sequence());
  }

  static byte[] keyUsage(int bits) {
    return critical(
        KEY_USAGE, Der.bitString(new byte[] {(byte) bits}, Integer.numberOfTrailingZeros(bits)));
  }

  static byte[] extendedKeyUsage(byte[]... purposes) {
    return optional(EXTENDED_KEY_USAGE, Der.sequence(purposes));
  }

  static byte[] subjectKeyId(byte[] keyId) {
    return optional(SUBJECT_KEY_ID, Der.value(Der.OCTET_STRING, keyId));
  }

  static byte[] authorityKeyId(X509Certificate issuer) throws CredentialException {
    return optional(AUTHORITY_KEY_ID, Der.sequence(Der.tagged(0, keyId(issuer))));
  }

  /** Takes results of {@link #dnsName} and {@link #ipAddress}. */
  static byte[] alternativeNames(List<byte[]> names) {
    return optional(ALTERNATIVE_NAMES, Der.sequence(names));
  }

  static byte[] dnsName(String name) {
    return Der.tagged(2, name.getBytes(US_ASCII));
  }

  static byte[] ipAddress(byte[] address) {
    return Der.tagged(7, address);
  }

  /**
   * Returns the certificate's subject key identifier, or derives one from its public key. An
   * external CA may have chosen any identifier.
   */
  static byte[] keyId(X509Certificate certificate) throws CredentialException {
    byte[] extension = certificate.getExtensionValue("2.5.29." + SUBJECT_KEY_ID);
    if (extension == null) {
      return keyId(certificate.getPublicKey());
    }
    byte[] value = DerElement.parse(extension).content();
    return DerElement.parse(value).content();
  }

  /** Returns the SHA-1 hash of the key's bits. */
  static byte[] keyId(PublicKey key) throws CredentialException {
    byte[] bitString = DerElement.parse(key.getEncoded()).child(1).content();
    try {
      // The first byte counts the unused bits.
      return MessageDigest.getInstance("SHA-1")
          .digest(Arrays.copyOfRange(bitString, 1, bitString.length));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JVM lacks SHA-1", e);
    }
  }

  private static byte[] critical(int type, byte[] value) {
    return Der.sequence(
        Der.oid(2, 5, 29, type), Der.booleanTrue(), Der.value(Der.OCTET_STRING, value));
  }

  private static byte[] optional(int type, byte[] value) {
    return Der.sequence(Der.oid(2, 5, 29, type), Der.value(Der.OCTET_STRING, value));
  }
}
