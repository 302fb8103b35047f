package dev.swarm.core.pki;

import java.util.Base64;

/**
 * Formats and parses the text form of an unlock key: {@code SWMKEY-1-} and 32 bytes in unpadded
 * base 64.
 */
public final class UnlockKeyText {
  public static final int KEY_BYTES = 32;

  private static final String PREFIX = "SWMKEY-1-";
  private static final int TEXT_MAX = 128;

  private UnlockKeyText() {}

  /** Formats a key as text. The result is secret. */
  public static String of(byte[] key) {
    return PREFIX + Base64.getEncoder().withoutPadding().encodeToString(key);
  }

  /**
   * Parses the text form, ignoring surrounding white space.
   *
   * @throws CredentialException if it is malformed; the message omits the text
   */
  public static byte[] parse(String text) throws CredentialException {
    String key = text.strip();
    if (key.length() > TEXT_MAX || !key.startsWith(PREFIX)) {
      throw malformed();
    }
    try {
      byte[] bytes = Base64.getDecoder().decode(key.substring(PREFIX.length()));
      if (bytes.length != KEY_BYTES) {
        throw malformed();
      }
      return bytes;
    } catch (IllegalArgumentException e) {
      throw malformed();
    }
  }

  private static CredentialException malformed() {
    return new CredentialException(
        "invalid key: an unlock key looks like " + PREFIX + "… with 43 characters after it");
  }
}
