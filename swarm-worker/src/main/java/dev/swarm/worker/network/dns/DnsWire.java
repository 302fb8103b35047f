package dev.swarm.worker.network.dns;

import java.nio.ByteBuffer;

/**
 * The numbers of the DNS message format (RFC 1035, RFC 6891). This package encodes the few messages
 * that it needs itself: dnsjava registers a resolver provider for the whole JVM, and Netty's codec
 * neither compresses names nor preserves their bytes.
 */
final class DnsWire {
  static final int HEADER_BYTES = 12;
  static final int LABEL_BYTES_MAX = 63;
  static final int NAME_BYTES_MAX = 255;

  /** The bits that mark two bytes of a name as the offset of its remaining labels. */
  static final int COMPRESSED = 0xc000;

  static final int FLAG_RESPONSE = 0x8000;
  static final int OPCODE_BITS = 0x7800;
  static final int FLAG_TRUNCATED = 0x0200;
  static final int FLAG_RECURSION_DESIRED = 0x0100;
  static final int FLAG_RECURSION_AVAILABLE = 0x0080;

  static final int NOERROR = 0;
  static final int FORMERR = 1;
  static final int SERVFAIL = 2;
  static final int NXDOMAIN = 3;
  static final int NOTIMP = 4;
  static final int REFUSED = 5;

  static final int TYPE_A = 1;
  static final int TYPE_NS = 2;
  static final int TYPE_PTR = 12;
  static final int TYPE_MX = 15;
  static final int TYPE_AAAA = 28;
  static final int TYPE_OPT = 41;
  static final int TYPE_IXFR = 251;
  static final int TYPE_AXFR = 252;

  static final int CLASS_IN = 1;
  static final int CLASS_ANY = 255;

  /** The size of an OPT record without options. */
  static final int OPT_BYTES = 11;

  private DnsWire() {}

  /** Reads an unsigned 16-bit field. */
  static int field(ByteBuffer message) {
    return Short.toUnsignedInt(message.getShort());
  }

  static void putFields(ByteBuffer message, int... fields) {
    for (int field : fields) {
      message.putShort((short) field);
    }
  }

  /** Writes an OPT record, up to its options. */
  static void putOpt(ByteBuffer message, int payloadBytes, int optionBytes) {
    putFields(message.put((byte) 0), TYPE_OPT, payloadBytes, 0, 0, optionBytes);
  }

  static int responseCode(byte[] message) {
    return message[3] & 0xf;
  }
}
