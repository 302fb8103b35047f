package dev.swarm.core.network.gossip;

import java.io.ByteArrayOutputStream;

/**
 * Decompresses gossip messages: LZW as in GIF, with codes of 9 to 12 bits, least significant bit
 * first. No compressor is needed, because every member accepts uncompressed messages.
 */
final class LzwDecompressor {
  private static final int CLEAR = 256;
  private static final int END = 257;
  private static final int FIRST_WIDTH = 9;
  private static final int LAST_WIDTH = 12;
  private static final int CODES_MAX = 1 << LAST_WIDTH;

  private final byte[] packed;
  private int at;
  private int bits;
  private int held;

  private final short[] prefix = new short[CODES_MAX];
  private final byte[] suffix = new byte[CODES_MAX];
  private final byte[] reversed = new byte[CODES_MAX];

  private LzwDecompressor(byte[] packed) {
    this.packed = packed;
  }

  /** Decompresses the data, and fails if the result would exceed {@code bytesMax}. */
  static byte[] unpack(byte[] packed, int bytesMax) throws MalformedException {
    return new LzwDecompressor(packed).unpack(bytesMax);
  }

  private byte[] unpack(int bytesMax) throws MalformedException {
    ByteArrayOutputStream out = new ByteArrayOutputStream(packed.length * 2);
    int width = FIRST_WIDTH;
    int next = END + 1;
    int last = -1;
    while (true) {
      int code = read(width);
      if (code == END) {
        return out.toByteArray();
      }
      if (code == CLEAR) {
        width = FIRST_WIDTH;
        next = END + 1;
        last = -1;
        continue;
      }
      if (last < 0 ? code > CLEAR : code > next || (code == next && next == CODES_MAX)) {
        throw new MalformedException("invalid code in an LZW-compressed gossip message");
      }
      // A code that is not yet defined stands for the previous string plus that string's first
      // byte.
      int from = code == next ? last : code;
      int length = code == next ? 1 : 0;
      for (; from > END; from = prefix[from]) {
        reversed[length++] = suffix[from];
      }
      reversed[length++] = (byte) from;
      if (code == next) {
        reversed[0] = (byte) from;
      }
      if (out.size() + length > bytesMax) {
        throw new MalformedException("more than " + bytesMax + " bytes after decompression");
      }
      while (length > 0) {
        out.write(reversed[--length]);
      }
      if (last >= 0 && next < CODES_MAX) {
        prefix[next] = (short) last;
        suffix[next] = (byte) from;
        next++;
      }
      if (next == 1 << width && width < LAST_WIDTH) {
        width++;
      }
      last = code;
    }
  }

  private int read(int width) throws MalformedException {
    while (bits < width) {
      if (at == packed.length) {
        throw new MalformedException("the LZW-compressed gossip message is truncated");
      }
      held |= Byte.toUnsignedInt(packed[at++]) << bits;
      bits += Byte.SIZE;
    }
    int code = held & ((1 << width) - 1);
    held >>>= width;
    bits -= width;
    return code;
  }
}
