package dev.swarm.core.base.text;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Quotes text for a command that an operator copies into a shell. */
public final class ShellQuoting {
  private static final Pattern PLAIN = Pattern.compile("[\\w./:@%+,-][\\w./:@%+,=-]*");

  private ShellQuoting() {}

  /** Returns one shell word with the value {@code text}. It contains no control characters. */
  public static String quote(String text) {
    if (PLAIN.matcher(text).matches()) {
      return text;
    }
    if (Printable.of(text).equals(text)) {
      return "'" + text.replace("'", "'\\''") + "'";
    }
    StringBuilder escaped = new StringBuilder("$'");
    for (byte next : text.getBytes(StandardCharsets.UTF_8)) {
      if (next >= ' ' && next <= '~' && next != '\'' && next != '\\') {
        escaped.append((char) next);
      } else {
        escaped.append("\\x").append(HexFormat.of().toHexDigits(next));
      }
    }
    return escaped.append('\'').toString();
  }
}
