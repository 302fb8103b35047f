package dev.swarm.core.report.log;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.LogCursor;
import docker.swarmkit.v1.LogContext;
import docker.swarmkit.v1.LogMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Collects the newest lines before a position from a log of any length, whose tasks arrive in any
 * order. Lines are ordered by time, then by task, and then as the task wrote them. Not thread-safe.
 */
public final class LogPage {
  public static final int LINES = 500;
  private static final int MISSING_MAX = 40;

  private static final Comparator<Entry> ORDER =
      Comparator.comparing(Entry::time)
          .thenComparing(entry -> entry.line().getContext().getTaskId())
          .thenComparingLong(Entry::arrival);

  /**
   * The oldest line that a reader has. Many lines can share a time.
   *
   * @param seen how many lines with that time the reader has
   */
  public record Position(Instant time, int seen) {
    public static final Position END = new Position(Instant.MAX, 0);
  }

  private record Entry(Instant time, long arrival, LogMessage line) {}

  /** What has arrived of the lines that a node counts together for a tail. */
  private static final class Tail {
    long lines;
    Instant oldest = Instant.MAX;
  }

  private final LogView view;
  private final Position before;
  private final PriorityQueue<Entry> older = new PriorityQueue<>(ORDER);
  private final PriorityQueue<Entry> atPosition = new PriorityQueue<>(ORDER);
  private final Map<String, Tail> tails = new HashMap<>();
  private final Set<MissingLines> missing = new LinkedHashSet<>();
  private long arrivals;

  public LogPage(LogView view, Position before) {
    this.view = view;
    this.before = before;
  }

  public void add(LogMessage line) {
    if (LogCursor.isGap(line)) {
      add(MissingLines.of(line));
      return;
    }
    Instant time = Durations.toJava(line.getTimestamp());
    Tail tail = tails.computeIfAbsent(tailOf(line.getContext()), _ -> new Tail());
    tail.lines++;
    if (time.isBefore(tail.oldest)) {
      tail.oldest = time;
    }
    if (!time.isAfter(before.time())) {
      view.show(line).ifPresent(shown -> keep(new Entry(time, arrivals++, shown)));
    }
  }

  public void add(MissingLines lines) {
    if (missing.size() < MISSING_MAX) {
      missing.add(lines);
    }
  }

  /** A node counts a service's tasks that have left the history as one. Only they have a slot. */
  private static String tailOf(LogContext origin) {
    return origin.hasSlot() ? origin.getNodeId() + " " + origin.getServiceId() : origin.getTaskId();
  }

  /** Keeps one line more than the page shows, to know whether earlier lines exist. */
  private void keep(Entry entry) {
    boolean isAtPosition = entry.time().equals(before.time());
    PriorityQueue<Entry> newest = isAtPosition ? atPosition : older;
    newest.add(entry);
    if (newest.size() > LINES + 1L + (isAtPosition ? before.seen() : 0)) {
      newest.remove();
    }
  }

  private int unseenAtPosition() {
    return Math.max(0, atPosition.size() - before.seen());
  }

  /** Returns the page's lines, oldest first. */
  public List<LogMessage> lines() {
    List<Entry> all = new ArrayList<>(older);
    all.addAll(atPosition);
    all.sort(ORDER);
    int end = older.size() + unseenAtPosition();
    return all.subList(Math.max(0, end - LINES), end).stream().map(Entry::line).toList();
  }

  public boolean hasEarlier() {
    return older.size() + unseenAtPosition() > LINES;
  }

  public List<MissingLines> missing() {
    return List.copyOf(missing);
  }

  /** Whether a task may have more lines than it has sent for a request of its last {@code tail}. */
  public boolean isCutBy(int tail) {
    return tails.values().stream().anyMatch(sent -> sent.lines >= tail);
  }

  /** Whether the whole log would give the same page as each task's last {@code tail} lines have. */
  public boolean isFilledBy(int tail) {
    if (!hasEarlier()) {
      return false;
    }
    Instant start = Durations.toJava(lines().getFirst().getTimestamp());
    return tails.values().stream()
        .allMatch(sent -> sent.lines < tail || sent.oldest.isBefore(start));
  }
}
