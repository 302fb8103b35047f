package dev.swarm.worker.driver.process;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The policy that chooses the host user for each task that runs as a host process. */
public sealed interface TaskUsers {

  /** Tasks run as the daemon's user, which is not root and so cannot switch users. */
  record Own() implements TaskUsers {}

  /**
   * All tasks run as one host user, so they are not isolated from each other.
   *
   * @param name the user name that a service may request
   */
  record Shared(String name, TaskUser user) implements TaskUsers {}

  /**
   * Each task gets its own UID from {@code first} to {@code last}, and the same number as its GID.
   * Nothing else on the host may use this range.
   */
  record Range(int first, int last) implements TaskUsers {
    private static final Pattern FORM = Pattern.compile("([1-9][0-9]{0,9})-([1-9][0-9]{0,9})");

    public Range {
      if (first <= 0 || last < first) {
        throw new IllegalArgumentException(
            "invalid UID range (the first UID must be above 0 and not greater than the last): "
                + first
                + "-"
                + last);
      }
    }

    /**
     * Parses {@code FIRST-LAST}.
     *
     * @throws IllegalArgumentException if the range is invalid
     */
    public static Range parse(String text) {
      Matcher range = FORM.matcher(text);
      if (!range.matches()) {
        throw new IllegalArgumentException("a UID range must look like 200000-265535, not " + text);
      }
      try {
        return new Range(Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2)));
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException("UID too large in range " + text, e);
      }
    }

    boolean has(int uid) {
      return uid >= first && uid <= last;
    }
  }
}
