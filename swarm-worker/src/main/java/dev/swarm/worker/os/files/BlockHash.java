package dev.swarm.worker.os.files;

import dev.swarm.core.pki.NativeCrypto;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** The hash by which a {@link Manifest} detects a changed block. Not thread-safe. */
interface BlockHash {
  int KEY_BYTES = 16;

  /** Consumes {@code data}, and appends at most {@link Manifest#HASH_BYTES} to {@code record}. */
  void append(ByteBuffer data, ByteBuffer record);

  /**
   * Returns the hash that needs no key. It applies unless the receiver has supplied a key with the
   * description of its directory.
   */
  static BlockHash sha256() {
    MessageDigest digest = NativeCrypto.sha256();
    return (data, record) -> {
      digest.update(data);
      record.put(digest.digest());
    };
  }

  /**
   * Returns two CRCs, for a copy within one node, which must be fast because the writers are
   * paused. A task can forge a collision, but that spoils only the copy of its own volume.
   */
  static BlockHash crcs() {
    List<Checksum> checksums = List.of(new CRC32C(), new CRC32());
    return (data, record) -> {
      int start = data.position();
      for (Checksum checksum : checksums) {
        checksum.reset();
        checksum.update(data.position(start));
        record.putLong(checksum.getValue());
      }
    };
  }

  /**
   * AES-GMAC as a universal hash, which is several times faster than SHA-256. Whatever a volume's
   * writer chooses, two blocks collide with a probability below 2^-117. That needs a random key for
   * each move, and the writer must see neither the key nor the hashes, which share one nonce.
   */
  static BlockHash keyed(byte[] key) {
    SecretKeySpec secret = new SecretKeySpec(key, "AES");
    GCMParameterSpec nonce = new GCMParameterSpec(128, new byte[12]);
    GCMParameterSpec other = new GCMParameterSpec(128, ByteBuffer.allocate(12).putInt(1).array());
    byte[] block = new byte[Manifest.BLOCK_BYTES];
    Cipher cipher;
    try {
      cipher = NativeCrypto.aesGcm();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JVM lacks AES-GCM", e);
    }
    return (data, record) -> {
      int length = data.remaining();
      // Copies the data, because the cipher would allocate an array for each direct buffer.
      data.get(block, 0, length);
      try {
        // The cipher rejects the same nonce twice in a row, so another one goes in between.
        cipher.init(Cipher.ENCRYPT_MODE, secret, other);
        cipher.init(Cipher.ENCRYPT_MODE, secret, nonce);
        cipher.updateAAD(block, 0, length);
        record.put(cipher.doFinal());
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("cannot hash a block", e);
      }
    };
  }
}
