package dev.swarm.host.tar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/** The block that precedes each member of a tar archive. */
public final class TarHeader {
  public static final int BYTES = 512;
  public static final String USTAR = "ustar";
  public static final String XATTR_PREFIX = "SCHILY.xattr.";

  /** The pax comment of a sparse file whose holes are written as zeros. Other readers ignore it. */
  public static final String SPARSE_COMMENT = "sparse";

  private static final Map<String, String> OTHER_FORMATS =
      Map.of("425a68", "bzip2", "fd377a58", "xz", "28b52ffd", "zstd", "504b0304", "zip");

  /** A range of the block. */
  public record Field(int offset, int length) {}

  public static final Field NAME = new Field(0, 100);
  public static final Field MODE = new Field(100, 8);
  public static final Field UID = new Field(108, 8);
  public static final Field GID = new Field(116, 8);
  public static final Field SIZE = new Field(124, 12);
  public static final Field MTIME = new Field(136, 12);
  public static final Field CHECKSUM = new Field(148, 8);
  public static final int TYPE = 156;
  public static final Field LINK = new Field(157, 100);
  public static final Field MAGIC = new Field(257, 6);
  public static final Field VERSION = new Field(263, 2);
  public static final Field MAJOR = new Field(329, 8);
  public static final Field MINOR = new Field(337, 8);
  public static final Field PREFIX = new Field(345, 155);
  public static final Field GNU_REAL_SIZE = new Field(483, 12);

  public final byte[] bytes = new byte[BYTES];

  public static int padding(long size) {
    return (int) (-size & (BYTES - 1));
  }

  public static IOException malformed(String cause) {
    return new IOException("cannot extract the archive: " + cause);
  }

  public IOException damaged() {
    return otherFormat()
        .orElseGet(
            () -> malformed("a header is damaged, or the data is not a tar or tar.gz archive"));
  }

  /** Returns an error if this block, which is no header, starts a file of another known format. */
  public Optional<IOException> otherFormat() {
    String start = HexFormat.of().formatHex(bytes, 0, 4);
    return OTHER_FORMATS.entrySet().stream()
        .filter(format -> start.startsWith(format.getKey()))
        .findAny()
        .map(format ->
            malformed(
                "it has the "
                    + format.getValue()
                    + " format; convert it to a tar or tar.gz archive"));
  }

  public boolean isZero() {
    return Arrays.equals(bytes, new byte[BYTES]);
  }

  public String text(Field field) {
    return untilNul(new String(bytes, field.offset, field.length, ISO_8859_1));
  }

  public static String untilNul(String text) {
    int end = text.indexOf(0);
    return end < 0 ? text : text.substring(0, end);
  }

  /** Reads an octal number, or GNU's binary form, which the first bit marks. */
  public long number(Field field) throws IOException {
    try {
      if (bytes[field.offset] < 0) {
        byte[] binary = Arrays.copyOfRange(bytes, field.offset, field.offset + field.length);
        binary[0] = (byte) ((byte) (binary[0] << 1) >> 1);
        return new BigInteger(binary).longValueExact();
      }
      String digits = text(field).trim();
      return digits.isEmpty() ? 0 : Long.parseUnsignedLong(digits, 8);
    } catch (NumberFormatException | ArithmeticException e) {
      throw new IOException(damaged().getMessage(), e);
    }
  }

  /** Writes as much of the text as fits, and returns whether that was all. */
  public boolean put(Field field, String text) {
    System.arraycopy(
        text.getBytes(ISO_8859_1), 0, bytes, field.offset, Math.min(text.length(), field.length));
    return text.length() <= field.length;
  }

  /**
   * Writes the number in octal if it fits, and returns whether it does. Otherwise uses GNU's binary
   * form, because BusyBox ignores numbers in pax records.
   */
  public boolean put(Field field, long number) {
    boolean fits = number >>> (3 * (field.length - 1)) == 0;
    long rest = number;
    if (fits) {
      for (int at = field.offset + field.length - 2; at >= field.offset; at--, rest >>= 3) {
        bytes[at] = (byte) ('0' + (rest & 7));
      }
    } else {
      for (int at = field.offset + field.length - 1; at >= field.offset; at--, rest >>= 8) {
        bytes[at] = (byte) rest;
      }
      bytes[field.offset] |= (byte) 0x80;
    }
    return fits;
  }

  /** The sum of all bytes, with spaces in place of the checksum. */
  public long checksum() {
    int sum = ' ' * CHECKSUM.length;
    for (byte value : bytes) {
      sum += value & 0xff;
    }
    for (int i = 0; i < CHECKSUM.length; i++) {
      sum -= bytes[CHECKSUM.offset + i] & 0xff;
    }
    return sum;
  }
}
