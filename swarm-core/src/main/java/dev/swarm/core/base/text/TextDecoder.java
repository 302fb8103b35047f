package dev.swarm.core.base.text;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * Decodes the text that users supply in files and on standard input.
 *
 * <p>The encoding is UTF-8, unless a byte order mark indicates UTF-16 or UTF-32. The mark is
 * dropped and line endings are kept. Malformed input is an error, never a replacement character.
 * Errors do not quote the text, which may be a secret.
 *
 * <p>Opaque data, such as the contents of secrets, configs and backups, must not be decoded.
 */
public final class TextDecoder {
  private TextDecoder() {}

  /**
   * Decodes text.
   *
   * @param name the input's name in error messages
   * @throws IOException if the bytes are malformed; the message gives the line
   */
  public static String decode(byte[] bytes, String name) throws IOException {
    StringWriter decoded = new StringWriter();
    try (Reader reader = reader(bytes)) {
      reader.transferTo(decoded);
    } catch (CharacterCodingException e) {
      Charset encoding = encoding(bytes);
      String replaced = new String(bytes, encoding);
      throw notText(name, encoding, lineAt(replaced, replaced.indexOf('\uFFFD')));
    }
    String text = decoded.toString();
    // UTF-16 without a mark can be valid UTF-8.
    int nul = text.indexOf('\0');
    if (nul >= 0) {
      throw notText(name, encoding(bytes), lineAt(text, nul));
    }
    // In concatenated files, a mark would become part of a variable's name, or hide a certificate.
    int mark = ("\n" + text).indexOf("\n\uFEFF");
    if (mark >= 0) {
      throw new IOException(
          name + " has an extra byte order mark on line " + lineAt(text, mark) + "; remove it");
    }
    return text;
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
        int unit = "\n".getBytes(encoding(read.toByteArray())).length;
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

  private static IOException notText(String name, Charset encoding, long line) {
    String expected = encoding.name().replaceFirst("[BL]E$", "");
    return new IOException(
        name + " is not " + expected + " text (line " + line + "); save it as UTF-8");
  }

  private static long lineAt(String text, int index) {
    return 1 + text.chars().limit(index).filter(c -> c == '\n').count();
  }

  private static Charset encoding(byte[] bytes) throws IOException {
    try (YamlUnicodeReader reader = reader(bytes)) {
      // The first call reads the byte order mark.
      var _ = reader.read(new char[0]);
      return reader.getEncoding();
    }
  }

  private static YamlUnicodeReader reader(byte[] bytes) {
    return new YamlUnicodeReader(new ByteArrayInputStream(bytes));
  }
}
