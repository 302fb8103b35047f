package dev.swarm.node.bootstrap;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the messages between machines that form a swarm automatically. Uses AES-GCM with a
 * shared secret, and additional authenticated data to prevent replay.
 */
public final class BootstrapMessageCipher {
  /** The shortest allowed secret, as long as the output of {@code openssl rand -hex 16}. */
  private static final int CHARACTERS_MIN = 32;

  static final int CHALLENGE_BYTES = 16;

  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final int MESSAGE_BYTES_MAX = 64 << 10;
  private static final String PURPOSE = "swarm bootstrap 1";

  /** Thrown if the secret is too short. */
  public static final class TooShortException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    TooShortException(String message) {
      super(message);
    }
  }

  /** Thrown if a message cannot be decrypted. */
  static final class DifferentSecretException extends IOException {
    private static final long serialVersionUID = 1L;

    DifferentSecretException(Throwable cause) {
      super("the peer uses a different bootstrap secret", cause);
    }
  }

  private final SecretKeySpec key;

  /** Accepts a secret of at least 32 characters, or throws {@link TooShortException}. */
  public BootstrapMessageCipher(String text) {
    if (text.length() < CHARACTERS_MIN) {
      throw new TooShortException(
          "the bootstrap secret has fewer than "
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
   * Encrypts and writes one message.
   *
   * @param context additional authenticated data; the reader must pass the same bytes
   */
  void write(DataOutputStream out, byte[] message, byte[] context) throws IOException {
    try {
      Cipher cipher = Cipher.getInstance(CIPHER);
      cipher.init(Cipher.ENCRYPT_MODE, key); // generates a random nonce
      cipher.updateAAD(context);
      byte[] encrypted = cipher.doFinal(message);
      // One write, because each packet wakes the reader.
      ByteBuffer frame = ByteBuffer.allocate(NONCE_BYTES + Integer.BYTES + encrypted.length);
      out.write(frame.put(cipher.getIV()).putInt(encrypted.length).put(encrypted).array());
      out.flush();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM is not available in this JVM", e);
    }
  }

  /** Writes a message that no secret decrypts, and that reveals nothing about this one. */
  static void writeRejection(DataOutputStream out) throws IOException {
    out.write(new byte[NONCE_BYTES]);
    out.writeInt(TAG_BITS / Byte.SIZE);
    out.write(new byte[TAG_BITS / Byte.SIZE]);
    out.flush();
  }

  /**
   * Reads and decrypts one message.
   *
   * @throws DifferentSecretException if the message has a different secret or context
   */
  byte[] read(DataInputStream in, byte[] context) throws IOException {
    byte[] nonce = in.readNBytes(NONCE_BYTES);
    int length = in.readInt();
    if (length < 0 || length > MESSAGE_BYTES_MAX) {
      throw new IOException("the data received from the peer is not a valid bootstrap message");
    }
    byte[] encrypted = new byte[length];
    in.readFully(encrypted); // a truncated message must not look like a different secret
    try {
      Cipher cipher = Cipher.getInstance(CIPHER);
      cipher.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(TAG_BITS, nonce));
      cipher.updateAAD(context);
      return cipher.doFinal(encrypted);
    } catch (GeneralSecurityException e) {
      throw new DifferentSecretException(e);
    }
  }
}
