package dev.swarm.worker.os.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class BlockHashTest {
  private static String of(BlockHash hash, ByteBuffer data) {
    ByteBuffer record = ByteBuffer.allocate(Manifest.HASH_BYTES);
    hash.append(data, record);
    assertFalse(data.hasRemaining());
    return HexFormat.of().formatHex(record.array(), 0, record.position());
  }

  /** The expected value is from {@code openssl mac -cipher AES-128-GCM ... GMAC}. */
  @Test
  void keyedHashIsGmacOfTheBlockAlone() {
    byte[] key = new byte[BlockHash.KEY_BYTES];
    BlockHash hash = BlockHash.keyed(key);
    ByteBuffer block = ByteBuffer.allocateDirect(Manifest.BLOCK_BYTES);
    String expected = "febd44138aecdbc4192ca37f14096469";

    assertEquals(expected, of(hash, block));
    assertNotEquals(expected, of(hash, block.clear().put(block.limit() - 1, (byte) 1)));
    assertEquals(expected, of(hash, ByteBuffer.allocate(Manifest.BLOCK_BYTES + 1).position(1)));
    key[0] = 1;
    assertNotEquals(expected, of(BlockHash.keyed(key), ByteBuffer.allocate(Manifest.BLOCK_BYTES)));
  }
}
