package dev.swarm.node.client;

import dev.swarm.core.model.WireMarker;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.LogCursor;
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
import java.util.function.Function;

/**
 * Converts responses of the manager's gRPC Logs service to log lines. That service cannot resume a
 * stream, so after reconnecting this class requests earlier lines again and skips those already
 * delivered.
 */
final class LogLineSource<T>
    implements ResumingFeed.Source<SubscribeLogsRequest, SubscribeLogsMessage, T> {

  private static final long TAIL_NONE = -1;

  private final LogSubscriptionOptions options;
  private final LogCursor cursor;
  private final boolean resumable;
  private final Function<List<LogMessage>, List<T>> converter;
  private LogSelector selector;
  private int requests;

  /** Whether the tail is known to have no lines, unless the cursor has seen some. */
  private boolean tailIsEmpty;

  private LogLineSource(
      LogSelector selector,
      LogSubscriptionOptions options,
      Instant openedAt,
      boolean resumable,
      Function<List<LogMessage>, List<T>> converter) {
    this.selector = selector;
    this.options = options;
    this.cursor = new LogCursor(options, openedAt);
    this.resumable = resumable;
    this.converter = converter;
    this.tailIsEmpty = options.getTail() == TAIL_NONE;
  }

  static LogLineSource<LogLine> ofLines(LogSelector selector, LogQuery query, Instant openedAt) {
    return new LogLineSource<>(
        selector,
        query.options(),
        openedAt,
        true,
        batch -> batch.stream().map(LogLineSource::line).toList());
  }

  static LogLineSource<List<LogMessage>> ofBatches(SubscribeLogsRequest request, Instant openedAt) {
    LogSubscriptionOptions options = request.getOptions();
    return new LogLineSource<>(
        request.getSelector(), options, openedAt, options.getFollow(), List::of);
  }

  static Feed<LogLine> open(
      RetryingManagerConnection retryingManagerConnection, LogSelector selector, LogQuery query) {
    return new ResumingFeed<>(
        retryingManagerConnection,
        LogsGrpc.getSubscribeLogsMethod(),
        ofLines(selector, query, new SystemClock().now()));
  }

  @Override
  public SubscribeLogsRequest request() {
    // The first request may have failed before any node sent its tail.
    boolean resumes = !cursor.isAtStart() || (requests > 0 && tailIsEmpty);
    requests++;
    return SubscribeLogsRequest.newBuilder()
        .setSelector(selector)
        .setOptions(resumes ? cursor.resume() : options)
        .build();
  }

  @Override
  public List<T> items(SubscribeLogsMessage response) {
    List<LogMessage> messages = response.getMessagesList();
    List<LogMessage> fresh = resumable ? undelivered(messages) : messages;
    return fresh.isEmpty() ? List.of() : converter.apply(fresh);
  }

  private List<LogMessage> undelivered(List<LogMessage> messages) {
    List<LogMessage> fresh = new ArrayList<>();
    for (LogMessage message : messages) {
      if (cursor.advance(message)) {
        fresh.add(message);
      }
    }
    return fresh;
  }

  private static LogLine line(LogMessage message) {
    return new LogLine(
        message.getContext().getTaskId(),
        message.getContext().getNodeId(),
        Durations.toJava(message.getTimestamp()),
        message.getStream() == LogStream.LOG_STREAM_STDERR,
        message.getData());
  }

  @Override
  public void wasEstablished() {
    tailIsEmpty = true;
  }

  @Override
  public boolean resumesAfter(Status status) {
    if (status.getCode() == Status.Code.NOT_FOUND && requests > 1) {
      return dropRemovedService(String.valueOf(status.getDescription()));
    }
    return resumable
        && RetryingManagerConnection.isTransient(status)
        && !WireMarker.INCOMPLETE_LOGS.isIn(status.getDescription());
  }

  /** A stack's log outlasts a service. Returns whether the error names one, and others remain. */
  private boolean dropRemovedService(String error) {
    List<String> remaining =
        selector.getServiceIdsList().stream().filter(id -> !error.contains(id)).toList();
    if (remaining.isEmpty() || remaining.size() == selector.getServiceIdsCount()) {
      return false;
    }
    selector = selector.toBuilder().clearServiceIds().addAllServiceIds(remaining).build();
    return true;
  }
}
