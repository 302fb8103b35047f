package dev.swarm.core.report.event;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.HistoryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Chooses the events that leave a full history. The stacks get equal shares, as do the objects of a
 * stack and the kinds of an object's events. Each share keeps its newest events, and leaves the
 * room that it does not need to the others.
 */
final class EventRetention {
  static final int COUNT_MAX = 5000;
  static final Duration AGE_MAX = Duration.ofDays(7);

  static final Comparator<HistoryEvent> OLDEST_FIRST =
      Comparator.comparingLong(HistoryEvent::getSequence)
          .thenComparingInt(HistoryEvent::getPosition)
          .thenComparing(HistoryEvent::getId);

  /** Eviction reads the whole history, so it makes room for many events. */
  private static final int COUNT_KEPT = COUNT_MAX - 250;

  private static final List<Function<HistoryEvent, String>> LEVELS =
      List.of(EventRetention::owner, HistoryEvent::getObject, HistoryEvent::getKind);

  private EventRetention() {}

  static boolean isExpired(HistoryEvent event, Instant now) {
    return Durations.toJava(event.getTime()).plus(AGE_MAX).isBefore(now);
  }

  /** Returns the IDs of the events to remove, sorted. */
  static Set<String> surplus(Collection<HistoryEvent> events, Instant now) {
    List<HistoryEvent> current =
        events.stream().filter(event -> !isExpired(event, now)).sorted(OLDEST_FIRST).toList();
    Set<String> surplus = new TreeSet<>();
    events.forEach(event -> surplus.add(event.getId()));
    keep(current, COUNT_KEPT, 0, event -> surplus.remove(event.getId()));
    return surplus;
  }

  /** Outside stacks, all objects of a type share, so that many secrets do not evict a service. */
  private static String owner(HistoryEvent event) {
    String object = event.getObject();
    return event.getStack().isEmpty()
        ? object.substring(0, object.indexOf('/') + 1)
        : event.getStack();
  }

  private static void keep(
      List<HistoryEvent> events, int count, int level, Consumer<HistoryEvent> kept) {
    if (events.size() <= count || level == LEVELS.size()) {
      events.subList(Math.max(0, events.size() - count), events.size()).forEach(kept);
      return;
    }

    List<List<HistoryEvent>> groups =
        new ArrayList<>(events.stream().collect(Collectors.groupingBy(LEVELS.get(level))).values());
    groups.sort(
        Comparator.<List<HistoryEvent>>comparingInt(List::size)
            .thenComparing(List::getLast, OLDEST_FIRST));
    int left = count;
    for (int i = 0; i < groups.size(); i++) {
      int share = Math.min(groups.get(i).size(), left / (groups.size() - i));
      keep(groups.get(i), share, level + 1, kept);
      left -= share;
    }
  }
}
