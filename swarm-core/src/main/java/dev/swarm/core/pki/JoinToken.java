package dev.swarm.core.pki;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.core.Sha256;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The token with which a node joins a swarm, formatted as {@code SWMTKN-1-<digest>-<secret>}. The
 * root CA digest authenticates the cluster to the node, and the secret authenticates the node to
 * the cluster.
 *
 * @param rootDigest SHA-256 of the root bundle's bytes, 50 digits of base 36
 * @param secret 128 random bits, 25 digits of base 36; never logged
 */
public record JoinToken(String rootDigest, String secret) {
  static final int DIGEST_DIGITS = 50;
  static final int SECRET_DIGITS = 25;

  private static final String PREFIX = "SWMTKN";
  private static final String MAC = "HmacSHA256";
  private static final int SECRET_BYTES = 16;
  private static final int DIGEST_BITS = 256;
  private static final int TEXT_MAX = 256;

  public JoinToken {
    if (!isDigest(rootDigest) || !Base36.isNumber(secret, SECRET_DIGITS)) {
      throw new IllegalArgumentException(
          "cannot build a join token: the root CA digest or the secret is malformed");
    }
  }

  public static JoinToken generate(RootCertificate root, SecureRandom random) {
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return new JoinToken(root.digest(), Base36.encode(secret, SECRET_DIGITS));
  }

  /**
   * Parses a token, ignoring surrounding white space.
   *
   * @throws CredentialException naming the invalid part, without the secret
   */
  public static JoinToken parse(String text) throws CredentialException {
    String trimmed = text.strip();
    if (trimmed.isEmpty()) {
      throw new CredentialException("the join token is empty");
    }
    String[] parts = trimmed.length() > TEXT_MAX ? new String[0] : trimmed.split("-", -1);
    if (parts.length < 2 || !parts[0].equals(PREFIX)) {
      throw new CredentialException("invalid join token: it must begin with SWMTKN-1-");
    }
    if (parts[1].equals("2")) {
      throw new CredentialException(
          "this join token is for a swarm in FIPS mode, which this node cannot join");
    }
    if (!parts[1].equals("1") || parts.length != 4) {
      throw new CredentialException(
          "invalid join token: it must have the form SWMTKN-1-<digest>-<secret>");
    }
    if (!isDigest(parts[2])) {
      throw new CredentialException(
          "invalid join token: the part after SWMTKN-1- must be 50 characters of 0-9 and a-z;"
              + " copy the whole token");
    }
    if (!Base36.isNumber(parts[3], SECRET_DIGITS)) {
      throw new CredentialException(
          "invalid join token: its last part must be 25 characters of 0-9 and a-z;"
              + " copy the whole token");
    }
    return new JoinToken(parts[2], parts[3]);
  }

  /**
   * Derives another token for the same cluster with an HMAC keyed by this token's secret.
   *
   * @param purpose the HMAC input; each purpose gives a different token
   */
  public JoinToken derive(String purpose) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(secret.getBytes(UTF_8), MAC));
      byte[] made = Arrays.copyOf(mac.doFinal(purpose.getBytes(UTF_8)), SECRET_BYTES);
      return new JoinToken(rootDigest, Base36.encode(made, SECRET_DIGITS));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime has no " + MAC, e);
    }
  }

  /** Returns the full token text, including the secret. */
  public String format() {
    return PREFIX + "-1-" + rootDigest + "-" + secret;
  }

  /** Returns a one-way ID under which the token can be stored: half of its SHA-256, in base 36. */
  public String fingerprint() {
    byte[] hash = Sha256.of(format().getBytes(UTF_8));
    return Base36.encode(Arrays.copyOf(hash, SECRET_BYTES), SECRET_DIGITS);
  }

  /** Compares {@code presented} with this token in constant time. */
  public boolean matches(String presented) {
    return MessageDigest.isEqual(format().getBytes(UTF_8), presented.getBytes(UTF_8));
  }

  /** Omits the secret, which must not reach a log. */
  @Override
  public String toString() {
    return "JoinToken[" + PREFIX + "-1-" + rootDigest + "-…]";
  }

  private static boolean isDigest(String text) {
    return Base36.isNumber(text, DIGEST_DIGITS) && Base36.decode(text).bitLength() <= DIGEST_BITS;
  }
}
