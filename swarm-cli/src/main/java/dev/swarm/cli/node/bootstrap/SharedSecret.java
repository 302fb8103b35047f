package dev.swarm.cli.node.bootstrap;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * What machines that are to found a swarm know of each other. Messages are sealed with it
 * (AES-GCM): who does not have it can neither read nor write one, nor send an old one again.
 */
public final class SharedSecret {
  /** As 'openssl rand -hex 16' makes it. */
  private static final int CHARACTERS_MIN = 32;

  static final int CHALLENGE_BYTES = 16;

  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final int MESSAGE_BYTES_MAX = 64 << 10;
  private static final String PURPOSE = "swarm bootstrap 1";

  /** A text that is no secret. */
  public static final class TooShort extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    TooShort(String message) {
      super(message);
    }
  }

  private final SecretKeySpec key;

  /**
   * @throws TooShort if it could be guessed
   */
  public SharedSecret(String text) {
    if (text.length() < CHARACTERS_MIN) {
      throw new TooShort(
          "has fewer than "
              + CHARACTERS_MIN
              + " characters: generate a secret with 'openssl rand -hex 32'");
    }
    try {
      Mac derive = Mac.getInstance("HmacSHA256");
      derive.init(new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
      key = new SecretKeySpec(derive.doFinal(PURPOSE.getBytes(StandardCharsets.UTF_8)), "AES");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HMAC-SHA256 is not available in this JVM", e);
    }
  }

  /**
   * Writes one message.
   *
   * @param context what it belongs to; the other side must know the same
   */
  void write(DataOutputStream out, byte[] message, byte[] context) throws IOException {
    try {
      Cipher cipher = Cipher.getInstance(CIPHER);
      cipher.init(Cipher.ENCRYPT_MODE, key); // draws a nonce of its own
      cipher.updateAAD(context);
      byte[] sealed = cipher.doFinal(message);
      out.write(cipher.getIV());
      out.writeInt(sealed.length);
      out.write(sealed);
      out.flush();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM is not available in this JVM", e);
    }
  }

  /**
   * Reads one message.
   *
   * @throws IOException also if it was not sealed with this secret and for this context
   */
  byte[] read(DataInputStream in, byte[] context) throws IOException {
    byte[] nonce = in.readNBytes(NONCE_BYTES);
    int length = in.readInt();
    if (length < 0 || length > MESSAGE_BYTES_MAX) {
      throw new IOException("the data received from the peer is not a valid bootstrap message");
    }
    byte[] sealed = in.readNBytes(length);
    try {
      Cipher cipher = Cipher.getInstance(CIPHER);
      cipher.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(TAG_BITS, nonce));
      cipher.updateAAD(context);
      return cipher.doFinal(sealed);
    } catch (GeneralSecurityException e) {
      throw new IOException("the peer uses a different bootstrap secret", e);
    }
  }
}
