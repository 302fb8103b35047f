package dev.swarm.core.pki;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Encodes the few ASN.1 types of a certificate. A node's start avoids Bouncy Castle, because the
 * JVM verifies that library's signed jars at their first use, and omits them from an AOT cache.
 */
final class Der {
  static final int BOOLEAN = 0x01;
  static final int INTEGER = 0x02;
  static final int BIT_STRING = 0x03;
  static final int OCTET_STRING = 0x04;
  static final int NULL = 0x05;
  static final int OBJECT_IDENTIFIER = 0x06;
  static final int UTF8_STRING = 0x0c;
  static final int PRINTABLE_STRING = 0x13;
  static final int TELETEX_STRING = 0x14;
  static final int IA5_STRING = 0x16;
  static final int UTC_TIME = 0x17;
  static final int GENERALIZED_TIME = 0x18;
  static final int BMP_STRING = 0x1e;
  static final int SEQUENCE = 0x30;
  static final int SET = 0x31;

  /** In the first byte of a length, this bit says that the other bits count the length's bytes. */
  static final int LONG_LENGTH = 0x80;

  private static final int CONTEXT_SPECIFIC = 0x80;
  private static final int CONSTRUCTED = 0x20;

  private Der() {}

  static byte[] value(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    writeLength(out, content.size());
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }

  private static void writeLength(ByteArrayOutputStream out, int length) {
    if (length < LONG_LENGTH) {
      out.write(length);
      return;
    }
    int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
    out.write(LONG_LENGTH | bytes);
    for (int i = bytes - 1; i >= 0; i--) {
      out.write(length >> (i * Byte.SIZE));
    }
  }

  static byte[] sequence(byte[]... elements) {
    return value(SEQUENCE, elements);
  }

  static byte[] sequence(List<byte[]> elements) {
    return sequence(elements.toArray(new byte[0][]));
  }

  /** Encodes ASN.1's {@code [number] IMPLICIT} for a string of bytes. */
  static byte[] tagged(int number, byte[] content) {
    return value(CONTEXT_SPECIFIC | number, content);
  }

  /** Encodes ASN.1's {@code [number]} around other values. */
  static byte[] wrapped(int number, byte[]... elements) {
    return value(CONTEXT_SPECIFIC | CONSTRUCTED | number, elements);
  }

  static byte[] booleanTrue() {
    return value(BOOLEAN, new byte[] {(byte) 0xff});
  }

  static byte[] integer(BigInteger number) {
    return value(INTEGER, number.toByteArray());
  }

  /** Encodes {@code bits} without the last {@code unusedBits} of its last byte. */
  static byte[] bitString(byte[] bits, int unusedBits) {
    return value(BIT_STRING, new byte[] {(byte) unusedBits}, bits);
  }

  /** Encodes the object identifier with these numbers, such as 2.5.4.3. */
  static byte[] oid(int first, int second, int... others) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    content.write(first * 40 + second);
    for (int number : others) {
      // Each byte holds seven bits. Its top bit says that another byte follows.
      for (int shift = 28; shift > 0; shift -= 7) {
        if (number >> shift != 0) {
          content.write(0x80 | (number >> shift));
        }
      }
      content.write(number & 0x7f);
    }
    return value(OBJECT_IDENTIFIER, content.toByteArray());
  }

  /** Encodes whole seconds. RFC 5280 requires a year of two digits from 1950 to 2049. */
  static byte[] time(Instant time) {
    String text = time.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:T]", "");
    boolean hasShortYear = text.compareTo("1950") >= 0 && text.compareTo("2050") < 0;
    return hasShortYear
        ? value(UTC_TIME, text.substring(2).getBytes(US_ASCII))
        : value(GENERALIZED_TIME, text.getBytes(US_ASCII));
  }
}
