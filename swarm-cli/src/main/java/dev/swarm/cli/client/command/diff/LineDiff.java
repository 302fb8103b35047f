package dev.swarm.cli.client.command.diff;

import java.util.ArrayList;
import java.util.List;

/** Finds the lines that were removed from and added to a text. */
public final class LineDiff {
  /** Above this table size, the whole differing range counts as replaced. */
  private static final long CELLS_MAX = 1_000_000;

  /**
   * A removed or added line.
   *
   * @param number counted from 1, in the old text for a removal and in the new text otherwise
   */
  public record Line(boolean added, int number, String text) {}

  private LineDiff() {}

  public static List<Line> between(List<String> before, List<String> after) {
    int start = 0;
    int oldEnd = before.size();
    int newEnd = after.size();
    while (start < oldEnd && start < newEnd && before.get(start).equals(after.get(start))) {
      start++;
    }
    while (start < oldEnd
        && start < newEnd
        && before.get(oldEnd - 1).equals(after.get(newEnd - 1))) {
      oldEnd--;
      newEnd--;
    }
    return edits(before.subList(start, oldEnd), after.subList(start, newEnd), start + 1);
  }

  private static List<Line> edits(List<String> before, List<String> after, int firstNumber) {
    boolean aligned = (long) before.size() * after.size() <= CELLS_MAX;
    int[][] common = aligned ? commonLengths(before, after) : new int[0][];
    List<Line> lines = new ArrayList<>();
    int i = 0;
    int j = 0;
    while (i < before.size() || j < after.size()) {
      boolean both = aligned && i < before.size() && j < after.size();
      if (both && before.get(i).equals(after.get(j))) {
        i++;
        j++;
      } else if (both ? common[i + 1][j] >= common[i][j + 1] : i < before.size()) {
        lines.add(new Line(false, firstNumber + i, before.get(i)));
        i++;
      } else {
        lines.add(new Line(true, firstNumber + j, after.get(j)));
        j++;
      }
    }
    return lines;
  }

  /** Returns the length of the longest common subsequence for each pair of suffixes. */
  private static int[][] commonLengths(List<String> before, List<String> after) {
    int[][] common = new int[before.size() + 1][after.size() + 1];
    for (int i = before.size() - 1; i >= 0; i--) {
      for (int j = after.size() - 1; j >= 0; j--) {
        common[i][j] =
            before.get(i).equals(after.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    return common;
  }
}
