package dev.swarm.core.text;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Decodes the text that users supply in files and on standard input.
 *
 * <p>The encoding is UTF-8, unless a byte order mark or the zero bytes of the first character
 * indicate UTF-16 or UTF-32. The byte order mark is dropped and line endings are kept. Malformed
 * input is an error, never a replacement character. Errors do not quote the text, which may be a
 * secret.
 *
 * <p>Opaque data, such as the contents of secrets, configs and backups, must not be decoded.
 */
public final class TextDecoder {
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private TextDecoder() {}

  /**
   * Decodes text.
   *
   * @param name the input's name in error messages
   * @throws IOException if the bytes are malformed; the message gives the line
   */
  public static String decode(byte[] bytes, String name) throws IOException {
    Charset charset = charset(bytes);
    CharBuffer text = CharBuffer.allocate(bytes.length);
    boolean malformed = charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
    text.flip();
    if (malformed) {
      long line = 1 + text.chars().filter(c -> c == '\n').count();
      String encoding = charset.name().replaceFirst("[BL]E$", "");
      throw new IOException(
          name + " is not " + encoding + " text (line " + line + "); save it as UTF-8");
    }
    while (text.hasRemaining() && text.charAt(0) == BYTE_ORDER_MARK) {
      text.get();
    }
    return text.toString();
  }

  /**
   * Reads {@code in} to its end and leaves it open.
   *
   * @throws IOException also if the input has more than {@code bytesMax} bytes
   */
  public static String read(InputStream in, String name, int bytesMax) throws IOException {
    byte[] bytes = in.readNBytes(bytesMax + 1);
    if (bytes.length > bytesMax) {
      throw tooLarge(name, bytesMax);
    }
    return decode(bytes, name);
  }

  /** Reads one line, stripped of white space, without waiting for further input. */
  public static String line(InputStream in, String name, int bytesMax) throws IOException {
    return line(in, name, bytesMax, false);
  }

  /**
   * Like {@link #line}, but skips blank lines, as they occur before a pasted key or token.
   *
   * @return the empty string if the input ends first
   */
  public static String firstNonBlankLine(InputStream in, String name, int bytesMax)
      throws IOException {
    return line(in, name, bytesMax, true);
  }

  private static String line(InputStream in, String name, int bytesMax, boolean skipBlank)
      throws IOException {
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    for (int next = in.read(); next >= 0; next = in.read()) {
      read.write(next);
      if (read.size() > bytesMax) {
        throw tooLarge(name, bytesMax);
      }
      if (next == '\n') {
        // In UTF-16 and UTF-32, the rest of the code unit follows.
        int unit = codeUnitBytes(charset(read.toByteArray()));
        read.write(in.readNBytes(Math.floorMod(-read.size(), unit)));
        String text = decode(read.toByteArray(), name);
        if (text.endsWith("\n") && !(skipBlank && text.isBlank())) {
          break;
        }
      }
    }
    return decode(read.toByteArray(), name).strip();
  }

  private static IOException tooLarge(String name, int bytesMax) {
    return new IOException(name + " is larger than " + bytesMax + " bytes");
  }

  private static int codeUnitBytes(Charset charset) {
    return "\n".getBytes(charset).length;
  }

  /** Detects the encoding from the first bytes, as in YAML 1.2, section 5.2. */
  private static Charset charset(byte[] bytes) {
    int first = at(bytes, 0);
    int second = at(bytes, 1);
    if (first == 0 && second == 0 && (at(bytes, 2) == 0xFE || at(bytes, 3) > 0)) {
      return Charset.forName("UTF-32BE");
    }
    if ((first == 0xFE && second == 0xFF) || (first == 0 && second > 0)) {
      return StandardCharsets.UTF_16BE;
    }
    if ((first == 0xFF && second == 0xFE) || (first > 0 && second == 0)) {
      boolean wide = at(bytes, 2) == 0 && at(bytes, 3) == 0;
      return wide ? Charset.forName("UTF-32LE") : StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }

  private static int at(byte[] bytes, int index) {
    return index < bytes.length ? Byte.toUnsignedInt(bytes[index]) : -1;
  }
}
