package dev.swarm.manager.adopt;

import com.google.protobuf.ByteString;
import java.util.zip.CRC32C;

/** Computes a CRC-32C that continues from a stored value, as etcd's files require. */
final class Checksum {
  private static final int REVERSED_POLYNOMIAL = 0x82F63B78;

  private Checksum() {}

  /** Returns the checksum of {@code data} appended to bytes whose checksum is {@code previous}. */
  static int extend(int previous, ByteString data) {
    // The JDK's hardware-accelerated class takes no seed. Running the shift register backwards
    // gives the four bytes whose checksum is the seed.
    int register = ~previous;
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      register = register < 0 ? ((register ^ REVERSED_POLYNOMIAL) << 1) | 1 : register << 1;
    }
    var crc = new CRC32C();
    for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
      crc.update(~register >>> shift);
    }
    data.asReadOnlyByteBufferList().forEach(crc::update);
    return (int) crc.getValue();
  }
}
