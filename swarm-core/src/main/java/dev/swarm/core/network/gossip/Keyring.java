package dev.swarm.core.network.gossip;

import com.google.protobuf.ByteString;
import docker.swarmkit.v1.EncryptionKey;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The AES-GCM keys that encrypt gossip messages.
 *
 * @param keys at least one; the first encrypts, and any of them may decrypt
 */
public record Keyring(List<ByteString> keys) {
  public static final int NONCE_BYTES = 12;

  /** The length of a TCP stream's header: a type byte and the message length. */
  public static final int STREAM_HEAD_BYTES = 5;

  private static final String SUBSYSTEM = "networking:gossip";
  private static final int TAG_BYTES = 16;
  private static final int UNPADDED = 1;
  private static final int PADDED = 0;
  private static final int STREAM = 10;

  public Keyring {
    keys = List.copyOf(keys);
  }

  /**
   * Builds a keyring from a manager's keys, or returns empty if none is a gossip key. The middle
   * key by age encrypts, so that peers one rotation ahead or behind can decrypt.
   */
  public static Optional<Keyring> of(List<EncryptionKey> handed) {
    List<ByteString> byAge =
        handed.stream()
            .filter(key -> key.getSubsystem().equals(SUBSYSTEM))
            .sorted(Comparator.comparingLong(EncryptionKey::getLamportTime))
            .map(EncryptionKey::getKey)
            .filter(key -> List.of(16, 24, 32).contains(key.size()))
            .toList();
    if (byAge.isEmpty()) {
      return Optional.empty();
    }
    ByteString inUse = byAge.get(byAge.size() / 2);
    List<ByteString> keys = new ArrayList<>(List.of(inUse));
    byAge.stream().filter(key -> !key.equals(inUse)).forEach(keys::add);
    return Optional.of(new Keyring(keys));
  }

  /** Omits the keys, which are secret. */
  @Override
  public String toString() {
    return keys.size() + " keys";
  }

  /**
   * Encrypts a datagram.
   *
   * @param nonce {@link #NONCE_BYTES} random bytes, never reused
   */
  public byte[] seal(byte[] plain, byte[] nonce) {
    return encrypt(plain, nonce, new byte[0]);
  }

  /** Encrypts like {@link #seal} and prepends the TCP stream header. */
  public byte[] sealStream(byte[] plain, byte[] nonce) {
    int length = 1 + NONCE_BYTES + plain.length + TAG_BYTES;
    byte[] head = ByteBuffer.allocate(STREAM_HEAD_BYTES).put((byte) STREAM).putInt(length).array();
    byte[] encrypted = encrypt(plain, nonce, head);
    return ByteBuffer.allocate(head.length + encrypted.length).put(head).put(encrypted).array();
  }

  private byte[] encrypt(byte[] plain, byte[] nonce, byte[] associated) {
    try {
      byte[] encrypted =
          cipher(Cipher.ENCRYPT_MODE, keys.getFirst(), nonce, associated).doFinal(plain);
      return ByteBuffer.allocate(1 + nonce.length + encrypted.length)
          .put((byte) UNPADDED)
          .put(nonce)
          .put(encrypted)
          .array();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM cannot encrypt with AES-GCM", e);
    }
  }

  /** Decrypts a datagram, trying each key. */
  public byte[] open(byte[] encrypted) throws MalformedException {
    return open(encrypted, new byte[0]);
  }

  /** Returns the message length that a TCP stream header declares. */
  public static int streamLength(byte[] head) throws MalformedException {
    ByteBuffer read = ByteBuffer.wrap(head);
    if (read.get() != STREAM) {
      throw new MalformedException("the incoming gossip stream is not encrypted");
    }
    int length = read.getInt();
    if (length < 1 + NONCE_BYTES + TAG_BYTES || length > MessageCodec.BYTES_MAX) {
      throw new MalformedException(
          "the gossip stream declares an invalid message length of "
              + Integer.toUnsignedString(length)
              + " bytes");
    }
    return length;
  }

  /** Decrypts the message that follows the stream header {@code head}. */
  public byte[] openStream(byte[] head, byte[] encrypted) throws MalformedException {
    return open(encrypted, head);
  }

  private byte[] open(byte[] encrypted, byte[] associated) throws MalformedException {
    if (encrypted.length < 1 + NONCE_BYTES + TAG_BYTES
        || encrypted[0] > UNPADDED
        || encrypted[0] < 0) {
      throw new MalformedException(
          "the gossip message is not encrypted, or its encryption header is invalid");
    }
    byte[] nonce = new byte[NONCE_BYTES];
    ByteBuffer.wrap(encrypted, 1, NONCE_BYTES).get(nonce);
    for (ByteString key : keys) {
      try {
        byte[] plain =
            cipher(Cipher.DECRYPT_MODE, key, nonce, associated)
                .doFinal(encrypted, 1 + NONCE_BYTES, encrypted.length - 1 - NONCE_BYTES);
        return encrypted[0] == PADDED ? withoutPadding(plain) : plain;
      } catch (AEADBadTagException e) {
        // try the next key
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("this JVM cannot decrypt with AES-GCM", e);
      }
    }
    throw new MalformedException("no installed gossip key can decrypt the message");
  }

  private static byte[] withoutPadding(byte[] plain) throws MalformedException {
    int padding = plain.length == 0 ? 0 : plain[plain.length - 1];
    if (padding < 1 || padding > 16 || padding > plain.length) {
      throw new MalformedException("invalid padding");
    }
    return java.util.Arrays.copyOf(plain, plain.length - padding);
  }

  private static Cipher cipher(int mode, ByteString key, byte[] nonce, byte[] associated)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(key.toByteArray(), "AES"),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    cipher.updateAAD(associated);
    return cipher;
  }
}
