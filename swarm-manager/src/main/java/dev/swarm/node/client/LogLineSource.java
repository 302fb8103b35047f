package dev.swarm.node.client;

import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.wire.LogCursor;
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
import java.util.List;

/**
 * Converts responses of the manager's gRPC Logs service to log lines. That service cannot resume a
 * stream, so after reconnecting this class requests earlier lines again and skips those already
 * delivered.
 */
final class LogLineSource
    implements ResumingFeed.Source<SubscribeLogsRequest, SubscribeLogsMessage, LogLine> {

  private static final long TAIL_NONE = -1;

  private final LogSelector selector;
  private final LogSubscriptionOptions options;
  private final LogCursor cursor;
  private boolean requested;

  LogLineSource(LogSelector selector, LogQuery query, Instant openedAt) {
    this.selector = selector;
    this.options = query.options();
    this.cursor = new LogCursor(options, openedAt);
  }

  static Feed<LogLine> open(
      RetryingManagerConnection retryingManagerConnection, LogSelector selector, LogQuery query) {
    if (query.options().getAccessLog()) {
      retryingManagerConnection.requireFeatureLevel(
          FeatureLevel.PROJECT_STATE, "read an access log");
    }
    return new ResumingFeed<>(
        retryingManagerConnection,
        LogsGrpc.getSubscribeLogsMethod(),
        new LogLineSource(selector, query, new SystemClock().now()));
  }

  @Override
  public SubscribeLogsRequest request() {
    // The first request may have failed before any node sent its tail.
    boolean resumes = !cursor.isAtStart() || (requested && options.getTail() == TAIL_NONE);
    requested = true;
    return SubscribeLogsRequest.newBuilder()
        .setSelector(selector)
        .setOptions(resumes ? cursor.resume() : options)
        .build();
  }

  @Override
  public List<LogLine> items(SubscribeLogsMessage response) {
    List<LogLine> lines = new ArrayList<>();
    for (LogMessage message : response.getMessagesList()) {
      if (cursor.advance(message)) {
        lines.add(
            new LogLine(
                message.getContext().getTaskId(),
                message.getContext().getNodeId(),
                Durations.toJava(message.getTimestamp()),
                message.getStream() == LogStream.LOG_STREAM_STDERR,
                message.getData()));
      }
    }
    return lines;
  }

  @Override
  public boolean resumesAfter(Status status) {
    return RetryingManagerConnection.isTransient(status)
        && !WireMarker.INCOMPLETE_LOGS.isIn(status.getDescription());
  }
}
