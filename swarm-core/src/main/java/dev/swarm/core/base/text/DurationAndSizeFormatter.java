package dev.swarm.core.base.text;

import java.time.Duration;
import java.util.Locale;

/** Formats durations and byte counts for people, such as "5 minutes" or "1.2 GB". */
public final class DurationAndSizeFormatter {
  private static final String[] SIZES = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
  private static final int STEP = 1000;

  private DurationAndSizeFormatter() {}

  public static String time(Duration time) {
    if (time.toDays() > 1) {
      return time.toDays() + " days";
    }
    if (time.toHours() > 1) {
      return time.toHours() + " hours";
    }
    if (time.toMinutes() > 1) {
      return time.toMinutes() + " minutes";
    }
    return time.toSeconds() >= 10
        ? time.toSeconds() + " s"
        : String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
  }

  public static String bytes(long bytes) {
    int unit = 0;
    double left = bytes;
    while (left >= STEP) {
      left /= STEP;
      unit++;
    }
    return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", left, SIZES[unit]);
  }
}
