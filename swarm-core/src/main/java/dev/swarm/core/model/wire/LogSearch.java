package dev.swarm.core.model.wire;

import docker.swarmkit.v1.LogMessage;
import java.util.Locale;

/**
 * Finds a literal text in log lines, ignoring case. Users choose both the text and the lines, so
 * the search uses Knuth-Morris-Pratt, whose time is linear in a line's length.
 */
public final class LogSearch {
  public static final int CHARS_MAX = 256;

  private final String text;

  /** For each prefix of the text, the length of its longest proper suffix that is also a prefix. */
  private final int[] overlaps;

  /** An empty text matches every line. */
  public LogSearch(String wanted) {
    text = wanted.toLowerCase(Locale.ROOT);
    overlaps = new int[text.length()];
    for (int i = 1; i < text.length(); i++) {
      overlaps[i] = extend(overlaps[i - 1], text.charAt(i));
    }
  }

  /** A notice of missing output always passes, because the missing lines might have matched. */
  public boolean passes(LogMessage line) {
    return text.isEmpty() || LogCursor.isGap(line) || isIn(line.getData().toStringUtf8());
  }

  public boolean isIn(String line) {
    if (text.isEmpty()) {
      return true;
    }
    String lower = line.toLowerCase(Locale.ROOT);
    int matched = 0;
    for (int i = 0; i < lower.length() && matched < text.length(); i++) {
      matched = extend(matched, lower.charAt(i));
    }
    return matched == text.length();
  }

  /** Returns how many characters of the text match after {@code next}. */
  private int extend(int matched, char next) {
    int length = matched;
    while (length > 0 && text.charAt(length) != next) {
      length = overlaps[length - 1];
    }
    return text.charAt(length) == next ? length + 1 : 0;
  }
}
