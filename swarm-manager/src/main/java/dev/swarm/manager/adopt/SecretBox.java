package dev.swarm.manager.adopt;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.security.MessageDigest;
import java.util.Optional;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/** Decrypts NaCl's secretbox: a Poly1305 tag followed by XSalsa20 ciphertext. */
final class SecretBox {
  static final int KEY_BYTES = 32;

  private static final int NONCE_BYTES = 24;
  private static final int TAG_BYTES = 16;

  private SecretBox() {}

  /** Returns the plaintext, or nothing if the key is wrong or the box was altered. */
  static Optional<ByteString> open(byte[] key, ByteString nonce, ByteString box) {
    if (nonce.size() != NONCE_BYTES || box.size() < TAG_BYTES) {
      return Optional.empty();
    }
    var cipher = new XSalsa20Engine();
    cipher.init(false, new ParametersWithIV(new KeyParameter(key), nonce.toByteArray()));
    // The start of the key stream is the one-time key of the tag.
    byte[] macKey = new byte[KEY_BYTES];
    cipher.processBytes(macKey, 0, macKey.length, macKey, 0);

    byte[] text = box.substring(TAG_BYTES).toByteArray();
    var mac = new Poly1305();
    mac.init(new KeyParameter(macKey));
    mac.update(text, 0, text.length);
    byte[] tag = new byte[TAG_BYTES];
    mac.doFinal(tag, 0);
    if (!MessageDigest.isEqual(tag, box.substring(0, TAG_BYTES).toByteArray())) {
      return Optional.empty();
    }
    cipher.processBytes(text, 0, text.length, text, 0);
    return Optional.of(UnsafeByteOperations.unsafeWrap(text));
  }
}
