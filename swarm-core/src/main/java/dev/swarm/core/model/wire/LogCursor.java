package dev.swarm.core.model.wire;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.spec.Durations;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSubscriptionOptions;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Resumes a stream of service logs without losing or repeating a line. A request has only one start
 * time for all tasks, so the repeated request starts early enough for the slowest task, and the
 * cursor skips what the others have delivered. Not thread-safe.
 */
public final class LogCursor {
  /** Starts a line that an agent inserts in place of output that it cannot read. */
  public static final String GAP_PREFIX = "(some output is missing: ";

  private static final ByteString GAP = ByteString.copyFromUtf8(GAP_PREFIX);

  /** Beyond this many streams of tasks, the idlest is forgotten and may repeat lines. */
  private static final int ORIGINS_MAX = 20_000;

  private static final int ID_BYTES_MAX = 64;

  private record Origin(String taskId, int stream) {}

  /** The timestamp of an origin's last line, and how many lines had that timestamp. */
  private record Position(Instant time, int lines) {}

  private final LogSubscriptionOptions options;
  private final Instant openedAt;
  private final SequencedMap<Origin, Position> delivered = new LinkedHashMap<>();
  private Map<Origin, Position> toSkip = new HashMap<>();

  /** An origin that has delivered no line yet skips lines older than this. */
  private Instant tailStart = Instant.MIN;

  public LogCursor(LogSubscriptionOptions options, Instant openedAt) {
    this.options = options;
    this.openedAt = openedAt;
  }

  /** Whether the line stands for missing output. */
  public static boolean isGap(LogMessage line) {
    return line.getData().startsWith(GAP);
  }

  /** Whether no line has been delivered. */
  public boolean isAtStart() {
    return delivered.isEmpty();
  }

  /** Returns the options of a request that continues the stream. */
  public LogSubscriptionOptions resume() {
    toSkip = new HashMap<>(delivered);
    if (!options.getFollow() || options.getTail() >= 0) {
      return options;
    }
    // More lines than the tail may have been written since the stream broke.
    tailStart = openedAt;
    Instant since =
        delivered.values().stream()
            .map(Position::time)
            .reduce(openedAt, (a, b) -> a.isBefore(b) ? a : b);
    LogSubscriptionOptions.Builder resumed = options.toBuilder().clearTail();
    if (since.isAfter(Durations.toJava(options.getSince()))) {
      resumed.setSince(Durations.toWire(since));
    }
    return resumed.build();
  }

  /** Records a line, and returns false if it has been delivered before or is after the period. */
  public boolean advance(LogMessage line) {
    // A gap is no line of the log, and has the timestamp of an earlier line.
    if (isGap(line)) {
      return true;
    }
    if (KeptLogs.isTooLate(line, options)) {
      return false;
    }
    Origin origin =
        new Origin(Excerpt.of(line.getContext().getTaskId(), ID_BYTES_MAX), line.getStreamValue());
    Instant time = Durations.toJava(line.getTimestamp());
    if (skips(origin, time)) {
      return false;
    }
    Position last = delivered.get(origin);
    delivered.putLast(
        origin,
        new Position(time, last != null && last.time().equals(time) ? last.lines() + 1 : 1));
    if (delivered.size() > ORIGINS_MAX) {
      delivered.pollFirstEntry();
    }
    return true;
  }

  private boolean skips(Origin origin, Instant time) {
    Position last = toSkip.get(origin);
    if (last == null) {
      return !delivered.containsKey(origin) && time.isBefore(tailStart);
    }
    if (time.isBefore(last.time())) {
      return true;
    }
    if (time.equals(last.time()) && last.lines() > 0) {
      toSkip.put(origin, new Position(time, last.lines() - 1));
      return true;
    }
    toSkip.remove(origin);
    return false;
  }
}
