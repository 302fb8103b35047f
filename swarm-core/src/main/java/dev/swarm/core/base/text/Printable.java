package dev.swarm.core.base.text;

/**
 * Escapes control characters, line breaks and bidirectional overrides so that text is safe for a
 * terminal or log. Names, errors, labels and messages come from nodes and tasks, and could
 * otherwise inject escape sequences.
 */
public final class Printable {
  private static final int FIRST_PRINTABLE = 0x20;
  private static final int DELETE = 0x7f;
  private static final int LAST_CONTROL = 0x9f;

  private Printable() {}

  /** Escapes the text onto one line. Returns the same instance if nothing needs escaping. */
  public static String of(String text) {
    return escape(text, "");
  }

  /** Escapes multi-line text, keeping line feeds and tabs. */
  public static String lines(String text) {
    return escape(text, "\n\t");
  }

  private static String escape(String text, String spared) {
    int first = 0;
    while (first < text.length() && isSafe(text.charAt(first), spared)) {
      first++;
    }
    if (first == text.length()) {
      return text;
    }
    StringBuilder out = new StringBuilder(text.length() + 16).append(text, 0, first);
    for (int i = first; i < text.length(); i++) {
      char c = text.charAt(i);
      if (isSafe(c, spared)) {
        out.append(c);
      } else {
        append(out, c);
      }
    }
    return out.toString();
  }

  private static boolean isSafe(char c, String spared) {
    if (c < FIRST_PRINTABLE) {
      return spared.indexOf(c) >= 0;
    }
    return c < DELETE || (c > LAST_CONTROL && !isSeparatorOrBidiControl(c));
  }

  private static boolean isSeparatorOrBidiControl(char c) {
    return c == '\u200e'
        || c == '\u200f'
        || (c >= '\u2028' && c <= '\u202e')
        || (c >= '\u2066' && c <= '\u2069');
  }

  private static void append(StringBuilder out, char c) {
    switch (c) {
      case '\n' -> out.append("\\n");
      case '\r' -> out.append("\\r");
      case '\t' -> out.append("\\t");
      default ->
          out.append(
              c <= 0xff ? String.format("\\x%02x", (int) c) : String.format("\\u%04x", (int) c));
    }
  }
}
