package dev.swarm.core.base.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Pattern;

/** Suggests corrections for mistyped words by edit distance. */
public final class Nearest {
  private static final int TYPO_LETTERS_MAX = 2;

  private static final int LENGTH_MAX = 100;

  private static final Pattern PUNCTUATION = Pattern.compile("[^a-z0-9]");

  private Nearest() {}

  /** Returns the letters and digits in lower case, to compare names whatever their punctuation. */
  public static String letters(String text) {
    return PUNCTUATION.matcher(text.toLowerCase(Locale.ROOT)).replaceAll("");
  }

  /**
   * Returns the word in {@code known} that is closest to {@code written}, or the first on a tie.
   * {@code known} must not be empty.
   */
  public static String to(String written, Collection<String> known) {
    return known.stream()
        .min(Comparator.comparingInt(word -> typos(written, word)))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "cannot suggest a spelling: the list of known words is empty"));
  }

  /** Whether {@code written} differs from {@code meant} by at most two letters. */
  public static boolean isTypo(String written, String meant) {
    return Math.abs(written.length() - meant.length()) <= TYPO_LETTERS_MAX
        && typos(written, meant) <= TYPO_LETTERS_MAX;
  }

  /**
   * Returns the edit distance, counting insertions, deletions, substitutions and adjacent swaps.
   * {@code written} is truncated to 100 characters.
   */
  public static int typos(String written, String meant) {
    String typed = written.length() > LENGTH_MAX ? written.substring(0, LENGTH_MAX) : written;
    int[][] least = new int[typed.length() + 1][meant.length() + 1];
    for (int i = 0; i <= typed.length(); i++) {
      for (int j = 0; j <= meant.length(); j++) {
        if (i == 0 || j == 0) {
          least[i][j] = i + j;
          continue;
        }
        boolean same = typed.charAt(i - 1) == meant.charAt(j - 1);
        least[i][j] =
            Math.min(
                least[i - 1][j - 1] + (same ? 0 : 1),
                1 + Math.min(least[i - 1][j], least[i][j - 1]));
        if (i > 1
            && j > 1
            && typed.charAt(i - 1) == meant.charAt(j - 2)
            && typed.charAt(i - 2) == meant.charAt(j - 1)) {
          least[i][j] = Math.min(least[i][j], least[i - 2][j - 2] + 1);
        }
      }
    }
    return least[typed.length()][meant.length()];
  }
}
