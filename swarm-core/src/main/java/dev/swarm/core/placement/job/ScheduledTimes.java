package dev.swarm.core.placement.job;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.v1.ScheduleStatus;
import dev.swarm.v1.ScheduleStatus.Span;
import dev.swarm.v1.ScheduleStatusOrBuilder;
import dev.swarm.v1.ZoneOffsets;
import java.time.Duration;
import java.time.Instant;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the scheduled times that are due, and ensures that none is used twice. */
final class ScheduledTimes {
  private static final int SPANS_MAX = 16;
  private static final int COUNT_MAX = 100;

  private ScheduledTimes() {}

  /** Returns the first unused time after {@code after}. */
  static Instant next(Schedule schedule, ScheduleStatusOrBuilder status, Instant after) {
    Instant next = matchAfter(schedule, status, after);
    for (Span span : status.getUsedList()) {
      if (!next.isBefore(first(span)) && !next.isAfter(last(span))) {
        next = matchAfter(schedule, status, last(span));
      }
    }
    return next;
  }

  /** Returns the last unused time up to {@code now}, given one such time, {@code due}. */
  static Instant latest(
      Schedule schedule, ScheduleStatusOrBuilder status, Instant due, Instant now) {
    // An outage can span a million times, so this searches by halves.
    Instant latest = due;
    for (Instant end = now; latest.isBefore(end); ) {
      Instant middle = latest.plus(Duration.between(latest, end).dividedBy(2));
      Instant next = next(schedule, status, middle);
      if (next.isAfter(end)) {
        end = middle;
      } else {
        latest = next;
      }
    }
    return latest;
  }

  /** Counts the unused times from {@code due} to before {@code end}, up to a limit. */
  static int count(Schedule schedule, ScheduleStatusOrBuilder status, Instant due, Instant end) {
    return (int)
        Stream.iterate(due, end::isAfter, time -> next(schedule, status, time))
            .limit(COUNT_MAX)
            .count();
  }

  /** Stores a zone's offsets. If they move the last used time forward, that time stays used. */
  static void changeOffsets(Schedule schedule, ScheduleStatus.Builder status, ZoneOffsets offsets) {
    ZoneRules before = ZoneTables.rules(schedule.zone(), status);
    ZoneRules after = ZoneTables.rules(schedule.zone(), status.setZoneOffsets(offsets));
    if (status.getUsedCount() > 0 && !schedule.cron().matchesEveryHour()) {
      Instant used = last(status.getUsedList().getLast());
      Instant moved =
          used.atOffset(before.getOffset(used))
              .withOffsetSameLocal(after.getOffset(used))
              .toInstant();
      if (moved.isAfter(used)) {
        status.getUsedBuilder(status.getUsedCount() - 1).setLast(Durations.toWire(moved));
      }
    }
  }

  /** Marks a time as used. Times that a clock jumped over stay unused, in case it jumps back. */
  static void use(Schedule schedule, ScheduleStatus.Builder status, Instant time) {
    List<Span> spans = new ArrayList<>(status.getUsedList());
    int at = (int) spans.stream().filter(span -> last(span).isBefore(time)).count();
    spans.add(
        at,
        Span.newBuilder().setFirst(Durations.toWire(time)).setLast(Durations.toWire(time)).build());
    if (at > 0 && matchAfter(schedule, status, last(spans.get(at - 1))).equals(time)) {
      joinWithPrevious(spans, at);
    } else if (spans.size() > SPANS_MAX) {
      // Closing the smallest gap gives up the fewest times.
      IntStream.range(1, spans.size())
          .boxed()
          .min(
              Comparator.comparing(
                  i -> Duration.between(last(spans.get(i - 1)), first(spans.get(i)))))
          .ifPresent(i -> joinWithPrevious(spans, i));
    }
    status.clearUsed().addAllUsed(spans);
  }

  private static Instant matchAfter(
      Schedule schedule, ScheduleStatusOrBuilder status, Instant after) {
    return schedule.cron().next(after, ZoneTables.rules(schedule.zone(), status));
  }

  private static void joinWithPrevious(List<Span> spans, int at) {
    Span later = spans.remove(at);
    spans.set(at - 1, spans.get(at - 1).toBuilder().setLast(later.getLast()).build());
  }

  private static Instant first(Span span) {
    return Durations.toJava(span.getFirst());
  }

  private static Instant last(Span span) {
    return Durations.toJava(span.getLast());
  }
}
