package dev.swarm.core.pki;

import java.math.BigInteger;

/** Encodes IDs, digests and secrets as zero-padded, lower-case base 36 numbers. */
public final class Base36 {
  private static final int RADIX = 36;

  private Base36() {}

  /**
   * Encodes {@code bytes} as an unsigned big-endian number.
   *
   * @param digits the exact length of the result; the number must fit
   */
  public static String encode(byte[] bytes, int digits) {
    String text = new BigInteger(1, bytes).toString(RADIX);
    if (text.length() > digits) {
      throw new IllegalArgumentException(
          bytes.length + " bytes do not fit " + digits + " base 36 digits");
    }
    return "0".repeat(digits - text.length()) + text;
  }

  /** Whether {@code text} is exactly {@code digits} characters of 0-9 and a-z. */
  public static boolean isNumber(String text, int digits) {
    return text.length() == digits && text.chars().allMatch(Base36::isDigit);
  }

  /** Parses base 36 digits; the caller must have checked {@code text} with {@link #isNumber}. */
  static BigInteger decode(String text) {
    return new BigInteger(text, RADIX);
  }

  private static boolean isDigit(int character) {
    return (character >= '0' && character <= '9') || (character >= 'a' && character <= 'z');
  }
}
