package dev.swarm.cli.json;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Converts times and durations to the Engine API's form and back: RFC 3339 in UTC, and nanoseconds.
 */
public final class ApiTimeFormatter {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private static final Instant FIRST = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999999Z");

  private ApiTimeFormatter() {}

  /** Formats a time without trailing zeros in the fraction, clamped to the years 1 to 9999. */
  public static String rfc3339(Timestamp time) {
    return format(instant(time), false);
  }

  /** Formats a time with nine fraction digits, so that log lines align. */
  public static String rfc3339Padded(Timestamp time) {
    return format(instant(time), true);
  }

  /**
   * Converts a timestamp, clamped to four-digit years because a worker's clock may report anything.
   */
  static Instant instant(Timestamp time) {
    long seconds = Math.clamp(time.getSeconds(), FIRST.getEpochSecond(), LAST.getEpochSecond());
    return Instant.ofEpochSecond(
        seconds, Math.clamp(time.getNanos(), 0, (int) NANOS_PER_SECOND - 1));
  }

  public static Duration duration(long nanos) {
    return Duration.newBuilder()
        .setSeconds(nanos / NANOS_PER_SECOND)
        .setNanos((int) (nanos % NANOS_PER_SECOND))
        .build();
  }

  /** Converts a duration to nanoseconds, saturating at about 292 years. */
  public static long nanos(Duration duration) {
    try {
      return Math.addExact(
          Math.multiplyExact(duration.getSeconds(), NANOS_PER_SECOND), duration.getNanos());
    } catch (ArithmeticException e) {
      return duration.getSeconds() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }
  }

  /**
   * Avoids {@code DateTimeFormatter}: with it, timestamps take over half the time of writing a
   * task's JSON.
   */
  private static String format(Instant instant, boolean padded) {
    LocalDateTime time = LocalDateTime.ofEpochSecond(instant.getEpochSecond(), 0, ZoneOffset.UTC);
    char[] text = "0000-00-00T00:00:00.000000000Z".toCharArray();
    putDigits(text, 4, time.getYear());
    putDigits(text, 7, time.getMonthValue());
    putDigits(text, 10, time.getDayOfMonth());
    putDigits(text, 13, time.getHour());
    putDigits(text, 16, time.getMinute());
    putDigits(text, 19, time.getSecond());
    int end = text.length - 1;
    putDigits(text, end, instant.getNano());
    while (!padded && text[end - 1] == '0') {
      end--;
    }
    if (text[end - 1] == '.') {
      end--;
    }
    text[end] = 'Z';
    return new String(text, 0, end + 1);
  }

  /** Writes a non-negative number so that its last digit is just before {@code end}. */
  private static void putDigits(char[] text, int end, int number) {
    int at = end;
    for (int rest = number; rest > 0; rest /= 10) {
      text[--at] = (char) ('0' + rest % 10);
    }
  }
}
