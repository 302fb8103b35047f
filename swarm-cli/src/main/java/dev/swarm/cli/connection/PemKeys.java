package dev.swarm.cli.connection;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads certificates and private keys in PEM, with only the JDK. */
final class PemKeys {
  private static final Pattern CERTIFICATE = block("CERTIFICATE");
  private static final Pattern KEY = block("(?:RSA |EC )?PRIVATE KEY");
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

  private PemKeys() {}

  private static Pattern block(String label) {
    return Pattern.compile("-----BEGIN (" + label + ")-----([^-]*)-----END ");
  }

  /** Returns at least one certificate. */
  static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
    List<X509Certificate> all = new ArrayList<>();
    for (Matcher found = CERTIFICATE.matcher(text); found.find(); ) {
      var der = new ByteArrayInputStream(der(found));
      all.add((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(der));
    }
    if (all.isEmpty()) {
      throw new GeneralSecurityException("it contains no PEM certificate");
    }
    return all;
  }

  /** Reads the private key for {@code publicKey}, in the form PKCS#8, PKCS#1 or SEC1. */
  static PrivateKey key(String text, PublicKey publicKey) throws GeneralSecurityException {
    Matcher found = KEY.matcher(text);
    if (!found.find()) {
      throw new GeneralSecurityException("it contains no unencrypted PEM private key");
    }
    byte[] der = found.group(1).equals("PRIVATE KEY") ? der(found) : pkcs8(der(found), publicKey);
    String mismatch = "the key is damaged or does not belong to the certificate";
    try {
      PrivateKey key =
          KeyFactory.getInstance(publicKey.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(der));
      if (arePair(key, publicKey)) {
        return key;
      }
    } catch (GeneralSecurityException e) {
      throw new GeneralSecurityException(mismatch, e);
    }
    throw new GeneralSecurityException(mismatch);
  }

  private static boolean arePair(PrivateKey key, PublicKey publicKey)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    return signature.verify(signed);
  }

  private static byte[] der(Matcher block) throws GeneralSecurityException {
    try {
      return Base64.getMimeDecoder().decode(block.group(2));
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("its PEM block is damaged", e);
    }
  }

  /** PKCS#8 wraps the older forms with a version and the algorithm, which starts a public key. */
  private static byte[] pkcs8(byte[] key, PublicKey publicKey) {
    byte[] info = publicKey.getEncoded();
    int start = 2 + (info[1] < 0 ? info[1] & 0x7f : 0);
    byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + (info[start + 1] & 0x7f));
    return element(SEQUENCE, new byte[] {2, 1, 0}, algorithm, element(OCTET_STRING, key));
  }

  private static byte[] element(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream der = new ByteArrayOutputStream();
    der.write(tag);
    int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 7) / 8;
    if (length >= 0x80) {
      der.write(0x80 | lengthBytes);
    }
    for (int at = Math.max(1, lengthBytes) - 1; at >= 0; at--) {
      der.write(length >> (8 * at));
    }
    Arrays.stream(parts).forEach(der::writeBytes);
    return der.toByteArray();
  }
}
