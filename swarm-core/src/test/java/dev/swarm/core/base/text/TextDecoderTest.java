package dev.swarm.core.base.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextDecoderTest {
  private static final String MARK = "\uFEFF";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void everyUnicodeEncodingDecodesAfterAByteOrderMark(Charset charset) throws IOException {
    String text = "PW=pässwörd 🐳\r\nB=2\n";

    assertEquals(text, TextDecoder.decode(text.getBytes(UTF_8), "f"));
    assertEquals(text, TextDecoder.decode((MARK + text).getBytes(charset), "f"));
    assertEquals("", TextDecoder.decode(MARK.getBytes(charset), "f"));
    assertEquals("", TextDecoder.decode(new byte[0], "f"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void aKeyIsFoundAfterBlankLinesAndNothingAfterItIsConsumed(Charset charset) throws IOException {
    // U+010A contains the byte of a line feed in UTF-16 and UTF-32.
    InputStream in = new ByteArrayInputStream((MARK + "\r\n \n kĊy \r\nrest").getBytes(charset));

    assertEquals("kĊy", TextDecoder.firstNonBlankLine(in, "f", 100));
    assertArrayEquals("rest".getBytes(charset), in.readAllBytes());
  }

  @Test
  void blankLineReadsAsEmptyString() throws IOException {
    assertEquals("", TextDecoder.line(stream("\ny\n"), "f", 100));
    assertEquals("y", TextDecoder.line(stream(MARK + "y"), "f", 100));
    assertEquals("", TextDecoder.firstNonBlankLine(stream("\n\n"), "f", 100));
  }

  @Test
  void malformedTextIsRejectedWithItsLineAndWithoutItsContent() {
    assertEquals(
        "a.env is not UTF-8 text (line 2); save it as UTF-8",
        error(() -> TextDecoder.decode("A=1\nPW=pässwörd\n".getBytes(ISO_8859_1), "a.env")));
    byte[] truncated = Arrays.copyOf((MARK + "A=1").getBytes(UTF_16LE), 7);
    assertEquals(
        "a.env is not UTF-16 text (line 1); save it as UTF-8",
        error(() -> TextDecoder.decode(truncated, "a.env")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void wideTextWithoutAByteOrderMarkIsRejected(Charset charset) {
    assertEquals(
        "a.env is not UTF-8 text (line 1); save it as UTF-8",
        error(() -> TextDecoder.decode("A=1\n".getBytes(charset), "a.env")));
  }

  @Test
  void byteOrderMarkAtTheStartOfALaterLineIsRejected() {
    assertEquals(
        "a.env has an extra byte order mark on line 2; remove it",
        error(() -> TextDecoder.read(stream(MARK + "A=1\n" + MARK + "B=2\n"), "a.env", 100)));
  }

  @Test
  void inputOverTheLimitIsRejected() throws IOException {
    assertEquals("1234", TextDecoder.read(stream("1234"), "f", 4));
    assertEquals(
        "f is larger than 4 bytes", error(() -> TextDecoder.read(stream("12345"), "f", 4)));
    assertEquals(
        "f is larger than 4 bytes",
        error(() -> TextDecoder.firstNonBlankLine(stream("\n\n\n\n\n"), "f", 4)));
  }

  private static String error(Executable read) {
    return String.valueOf(assertThrows(IOException.class, read).getMessage());
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }
}
