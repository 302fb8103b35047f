package dev.swarm.core.placement.job;

import dev.swarm.v1.ScheduleStatusOrBuilder;
import dev.swarm.v1.ZoneOffsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Converts time zone rules to and from the table that a scheduled job stores. With that table,
 * managers that have different rules still agree on the job's times.
 */
public final class ZoneTables {
  /** A schedule for February 29 can wait eight years. */
  public static final int YEARS_AHEAD = 10;

  private ZoneTables() {}

  /** Whether the zone has rules that a government can change. */
  public static boolean isRegion(ZoneId zone) {
    return !zone.getRules().isFixedOffset();
  }

  static ZoneOffsets bundled(ZoneId zone, Instant now) {
    ZoneRules rules = zone.getRules();
    Instant start = Instant.ofEpochSecond(newYear(now, -1));
    NavigableMap<Long, Integer> offsets =
        new TreeMap<>(Map.of(Long.MIN_VALUE, rules.getOffset(start).getTotalSeconds()));
    for (ZoneOffsetTransition change = rules.nextTransition(start);
        change != null && change.toEpochSecond() < newYear(now, YEARS_AHEAD);
        change = rules.nextTransition(change.getInstant())) {
      offsets.put(change.toEpochSecond(), change.getOffsetAfter().getTotalSeconds());
    }
    return of(zone, ZoneRulesProvider.getVersions(zone.getId()).lastKey(), offsets, now);
  }

  /**
   * Returns the table from last year on.
   *
   * @param offsets in seconds, by the epoch second at which each begins; the first at {@link
   *     Long#MIN_VALUE}
   */
  public static ZoneOffsets of(
      ZoneId zone, String version, NavigableMap<Long, Integer> offsets, Instant now) {
    long start = newYear(now, -1);
    ZoneOffsets.Builder table =
        ZoneOffsets.newBuilder()
            .setZone(zone.getId())
            .setVersion(version)
            .setUntilEpochSeconds(newYear(now, YEARS_AHEAD))
            .addOffsetSeconds(Objects.requireNonNull(offsets.floorEntry(start)).getValue());
    offsets
        .subMap(start, table.getUntilEpochSeconds())
        .forEach((at, offset) -> {
          if (!offset.equals(table.getOffsetSecondsList().getLast())) {
            table.addChangeEpochSeconds(at).addOffsetSeconds(offset);
          }
        });
    return table.build();
  }

  private static long newYear(Instant now, int yearsLater) {
    return LocalDate.of(now.atOffset(ZoneOffset.UTC).getYear() + yearsLater, 1, 1)
        .atStartOfDay()
        .toEpochSecond(ZoneOffset.UTC);
  }

  /** Older rules replace a zone's table only in its last year. */
  static boolean replaces(ZoneOffsets known, ZoneOffsets stored, Instant now) {
    return !known.getZone().equals(stored.getZone())
        || known.getVersion().compareTo(stored.getVersion()) >= 0
        || stored.getUntilEpochSeconds() <= newYear(now, 1);
  }

  /** Returns a job's stored rules for the zone, or else those of the Java runtime. */
  static ZoneRules rules(ZoneId zone, ScheduleStatusOrBuilder status) {
    ZoneOffsets table = status.getZoneOffsets();
    if (!table.getZone().equals(zone.getId())) {
      return zone.getRules();
    }
    List<ZoneOffset> offsets =
        table.getOffsetSecondsList().stream().map(ZoneOffset::ofTotalSeconds).toList();
    List<ZoneOffsetTransition> changes = new ArrayList<>();
    for (int i = 0; i < table.getChangeEpochSecondsCount(); i++) {
      LocalDateTime at =
          LocalDateTime.ofEpochSecond(table.getChangeEpochSeconds(i), 0, offsets.get(i));
      changes.add(ZoneOffsetTransition.of(at, offsets.get(i), offsets.get(i + 1)));
    }
    return ZoneRules.of(offsets.getFirst(), offsets.getFirst(), List.of(), changes, List.of());
  }
}
