package dev.swarm.manager.loop;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAdjusters;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a time zone file in the TZif format, version 2 or later, which the JDK cannot read. */
final class TzifReader {
  private static final int MAGIC = 0x545a6966;
  private static final int TYPE_BYTES = 6;
  private static final String NAME = "(?:[A-Za-z]+|<[^>]+>)";
  private static final String TIME = "([-+]?\\d{1,3}(?::\\d\\d){0,2})";
  private static final String CHANGE = ",M(\\d\\d?)\\.([1-5])\\.([0-6])(?:/" + TIME + ")?";

  /** The rule for the time after the listed changes, such as {@code CET-1CEST,M3.5.0,M10.5.0/3}. */
  private static final Pattern FOOTER =
      Pattern.compile(
          "\n(?:" + NAME + TIME + "(?:" + NAME + TIME + "?" + CHANGE + CHANGE + ")?)?\n");

  private TzifReader() {}

  /** Returns the UTC offsets in seconds, by the epoch second at which each begins. */
  static NavigableMap<Long, Integer> offsets(byte[] bytes, int lastYear) throws IOException {
    try {
      ByteBuffer file = ByteBuffer.wrap(bytes);
      var _ = readBlock(file, Integer.BYTES);
      NavigableMap<Long, Integer> offsets = readBlock(file, Long.BYTES);
      Matcher footer = FOOTER.matcher(StandardCharsets.US_ASCII.decode(file));
      if (!footer.matches()) {
        throw new IOException("the file ends with an unsupported rule");
      }
      if (footer.group(3) != null) {
        offsets.putAll(daylightSaving(footer, lastYear).tailMap(offsets.lastKey(), false));
      }
      return offsets;
    } catch (BufferUnderflowException
        | IndexOutOfBoundsException
        | IllegalArgumentException
        | DateTimeException e) {
      throw new IOException("the file is damaged", e);
    }
  }

  private static NavigableMap<Long, Integer> readBlock(ByteBuffer file, int timeBytes)
      throws IOException {
    if (file.getInt() != MAGIC) {
      throw new IOException("the file is not in the TZif format");
    }
    file.position(file.position() + 16);
    int indicatorAndLeapBytes = file.getInt() + file.getInt() + file.getInt() * (timeBytes + 4);
    int changes = file.getInt();
    int typeAndNameBytes = file.getInt() * TYPE_BYTES + file.getInt();
    int indexes = file.position() + changes * timeBytes;
    int types = indexes + changes;
    NavigableMap<Long, Integer> offsets = new TreeMap<>();
    offsets.put(Long.MIN_VALUE, file.getInt(types));
    for (int i = 0; i < changes; i++) {
      offsets.put(
          timeBytes == Long.BYTES ? file.getLong() : file.getInt(),
          file.getInt(types + TYPE_BYTES * Byte.toUnsignedInt(file.get(indexes + i))));
    }
    offsets.values().forEach(ChronoField.OFFSET_SECONDS::checkValidValue);
    file.position(types + typeAndNameBytes + indicatorAndLeapBytes);
    return offsets;
  }

  private static NavigableMap<Long, Integer> daylightSaving(Matcher footer, int lastYear) {
    // The footer's offsets count westward.
    int standard = -seconds(footer.group(1));
    int daylight = footer.group(2) == null ? standard + 3600 : -seconds(footer.group(2));
    NavigableMap<Long, Integer> offsets = new TreeMap<>();
    for (int year = LocalDate.EPOCH.getYear(); year <= lastYear; year++) {
      offsets.put(change(footer, 3, year, standard), daylight);
      offsets.put(change(footer, 7, year, daylight), standard);
    }
    return offsets;
  }

  /** Reads four groups from {@code first} on: the month, week (5 is the last), weekday and time. */
  private static long change(Matcher footer, int first, int year, int offsetBefore) {
    int week = Integer.parseInt(footer.group(first + 1));
    DayOfWeek day = DayOfWeek.SUNDAY.plus(Integer.parseInt(footer.group(first + 2)));
    return LocalDate.of(year, Integer.parseInt(footer.group(first)), 1)
        .with(TemporalAdjusters.dayOfWeekInMonth(week == 5 ? -1 : week, day))
        .atStartOfDay()
        .plusSeconds(seconds(Objects.requireNonNullElse(footer.group(first + 3), "2")))
        .toEpochSecond(ZoneOffset.ofTotalSeconds(offsetBefore));
  }

  private static int seconds(String time) {
    String[] parts = (time + ":0:0").split(":", -1);
    return Integer.parseInt(parts[0]) * 3600
        + (time.startsWith("-") ? -1 : 1)
            * (Integer.parseInt(parts[1]) * 60 + Integer.parseInt(parts[2]));
  }
}
