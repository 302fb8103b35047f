package dev.swarm.core.model.wire;

/** Shortens long text by cutting out its middle and inserting the number of omitted bytes. */
public final class Excerpt {
  /** The bytes reserved for the marker that replaces omitted text. */
  private static final int MARK_BYTES_MAX = 40;

  private Excerpt() {}

  /**
   * Shortens the text to {@code bytesMax} (at least 64) UTF-8 bytes without splitting a character.
   */
  public static String of(String text, int bytesMax) {
    if (text.length() <= bytesMax / 3) {
      return text; // a Java char takes at most three bytes in UTF-8
    }
    long bytes = bytes(text);
    if (bytes <= bytesMax) {
      return text;
    }
    int half = (bytesMax - MARK_BYTES_MAX) / 2;
    int head = headOf(text, half);
    int tail = tailOf(text, half);
    return text.substring(0, head)
        + " [... "
        + bytes(text, head, tail)
        + " bytes cut ...] "
        + text.substring(tail);
  }

  private static int headOf(String text, int bytesMax) {
    int end = 0;
    for (int bytes = 0; end < text.length(); ) {
      int point = text.codePointAt(end);
      bytes += bytes(point);
      if (bytes > bytesMax) {
        break;
      }
      end += Character.charCount(point);
    }
    return end;
  }

  private static int tailOf(String text, int bytesMax) {
    int start = text.length();
    for (int bytes = 0; start > 0; ) {
      int point = text.codePointBefore(start);
      bytes += bytes(point);
      if (bytes > bytesMax) {
        break;
      }
      start -= Character.charCount(point);
    }
    return start;
  }

  private static long bytes(String text) {
    return bytes(text, 0, text.length());
  }

  private static long bytes(String text, int from, int to) {
    long bytes = 0;
    for (int i = from; i < to; ) {
      int point = text.codePointAt(i);
      bytes += bytes(point);
      i += Character.charCount(point);
    }
    return bytes;
  }

  /**
   * Returns a code point's size in UTF-8. An unpaired surrogate counts as 3 bytes, like its
   * replacement.
   */
  private static int bytes(int point) {
    return point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
  }
}
