package dev.swarm.core.text;

import java.util.Collection;
import java.util.Comparator;

/** Finds what somebody who made a typing error meant. */
public final class Nearest {
  /** More wrong letters than this are no typing error. */
  private static final int TYPO_LETTERS_MAX = 2;

  private static final int LENGTH_MAX = 100;

  private Nearest() {}

  /**
   * Of {@code known}, which is not empty, the word with the fewest letters to change to get {@code
   * written}; the first of equals.
   */
  public static String to(String written, Collection<String> known) {
    return known.stream()
        .min(Comparator.comparingInt(word -> typos(written, word)))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "cannot suggest a spelling: the list of known words is empty"));
  }

  /** Whether {@code written} differs from {@code meant} by a letter or two. */
  public static boolean isTypo(String written, String meant) {
    return typos(written, meant) <= TYPO_LETTERS_MAX;
  }

  /**
   * How many letters are to be put in, left out or changed; two that changed places count once.
   * Text beyond any name is cut.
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
