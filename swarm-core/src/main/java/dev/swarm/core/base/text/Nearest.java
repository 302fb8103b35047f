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
    return isWithin(written, meant, TYPO_LETTERS_MAX);
  }

  /** Whether the edit distance is at most {@code typosMax}. Quick for words that are not alike. */
  public static boolean isWithin(String written, String meant, int typosMax) {
    return Math.abs(written.length() - meant.length()) <= typosMax
        && surplusLetters(written, meant) <= typosMax
        && typos(written, meant) <= typosMax;
  }

  /** Counts the letters that have no counterpart in {@code meant}. Each needs an edit. */
  private static int surplusLetters(String written, String meant) {
    boolean[] matched = new boolean[meant.length()];
    int surplus = 0;
    for (int i = 0; i < written.length(); i++) {
      int at = meant.indexOf(written.charAt(i));
      while (at >= 0 && matched[at]) {
        at = meant.indexOf(written.charAt(i), at + 1);
      }
      if (at < 0) {
        surplus++;
      } else {
        matched[at] = true;
      }
    }
    return surplus;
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
