package dev.swarm.node.client;

import dev.swarm.core.spec.Durations;
import dev.swarm.host.SystemClock;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogStream;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.LogsGrpc;
import docker.swarmkit.v1.SubscribeLogsMessage;
import docker.swarmkit.v1.SubscribeLogsRequest;
import io.grpc.Status;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts responses of the manager's gRPC Logs service to log lines. That service cannot resume a
 * stream, so after reconnecting this class requests earlier lines again and skips those already
 * delivered.
 */
final class LogLineSource
    implements ResumingFeed.Source<SubscribeLogsRequest, SubscribeLogsMessage, LogLine> {
  /** Docker's error text for logs that some nodes did not deliver. */
  private static final String INCOMPLETE = "warning: incomplete log stream";

  private static final long TAIL_NONE = -1;

  private record Origin(String taskId, boolean stderr) {}

  /**
   * The timestamp of the last line delivered from a task's stream, and how many lines had that
   * timestamp.
   */
  private record Position(Instant time, int lines) {}

  private final LogSelector selector;
  private final LogSubscriptionOptions options;
  private final Instant openedAt;
  private final Map<Origin, Position> delivered = new HashMap<>();
  private final Map<Origin, Position> toSkip = new HashMap<>();
  private boolean requested;

  /**
   * After a reconnection, a task's stdout or stderr that has delivered no line yet skips lines
   * older than this.
   */
  private Instant tailStart = Instant.MIN;

  LogLineSource(LogSelector selector, LogQuery query, Instant openedAt) {
    this.selector = selector;
    this.options = query.options();
    this.openedAt = openedAt;
  }

  static Feed<LogLine> open(
      RetryingManagerConnection retryingManagerConnection, LogSelector selector, LogQuery query) {
    return new ResumingFeed<>(
        retryingManagerConnection,
        LogsGrpc.getSubscribeLogsMethod(),
        new LogLineSource(selector, query, new SystemClock().now()));
  }

  @Override
  public SubscribeLogsRequest request() {
    var request = SubscribeLogsRequest.newBuilder().setSelector(selector).setOptions(options);
    boolean tailDelivered = requested && (options.getTail() == TAIL_NONE || !delivered.isEmpty());
    if (options.getFollow() && options.getTail() != 0 && tailDelivered) {
      // More lines than the tail may have been written while the feed was disconnected.
      tailStart = openedAt;
      Instant since =
          delivered.values().stream()
              .map(Position::time)
              .reduce(openedAt, (a, b) -> a.isBefore(b) ? a : b);
      request.getOptionsBuilder().clearTail();
      if (since.isAfter(Durations.toJava(options.getSince()))) {
        request.getOptionsBuilder().setSince(Durations.toWire(since));
      }
    }
    requested = true;
    toSkip.putAll(delivered);
    return request.build();
  }

  @Override
  public List<LogLine> items(SubscribeLogsMessage response) {
    List<LogLine> lines = new ArrayList<>();
    for (LogMessage message : response.getMessagesList()) {
      LogLine line =
          new LogLine(
              message.getContext().getTaskId(),
              message.getContext().getNodeId(),
              Durations.toJava(message.getTimestamp()),
              message.getStream() == LogStream.LOG_STREAM_STDERR,
              message.getData());
      Origin origin = new Origin(line.taskId(), line.stderr());
      if (!skips(origin, line.time())) {
        delivered.merge(
            origin,
            new Position(line.time(), 1),
            (last, next) ->
                last.time().equals(next.time())
                    ? new Position(last.time(), last.lines() + 1)
                    : next);
        lines.add(line);
      }
    }
    return lines;
  }

  @Override
  public boolean resumesAfter(Status status) {
    return RetryingManagerConnection.isTransient(status)
        && !String.valueOf(status.getDescription()).startsWith(INCOMPLETE);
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
