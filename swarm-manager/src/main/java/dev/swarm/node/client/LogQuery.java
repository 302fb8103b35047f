package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.LogSubscriptionOptions;
import java.time.Instant;

/**
 * Selects the service or task log lines to read. Instances are immutable: {@code
 * LogQuery.tail(100).follow()}.
 *
 * <p>A service's lines include those of the last 48 hours whose tasks have left the task history.
 * If a node has lost some, a line that starts with "(some output is missing" says so.
 *
 * <p>Without {@link #follow}, the stream ends after the existing lines. If some nodes could not
 * deliver their logs, it then throws a {@link SwarmException} that names them.
 */
@PublicApi
public final class LogQuery {
  private final LogSubscriptionOptions options;

  private LogQuery(LogSubscriptionOptions.Builder options) {
    this.options = options.setKept(true).build();
  }

  /** Selects all existing lines. */
  public static LogQuery all() {
    return new LogQuery(LogSubscriptionOptions.newBuilder());
  }

  /**
   * Selects the last lines of each task. A service's tasks that have left the history count as one
   * task on each node.
   *
   * @throws IllegalArgumentException if the number is negative
   */
  public static LogQuery tail(int lines) {
    if (lines < 0) {
      throw new IllegalArgumentException(
          "the number of log lines must not be negative, but is " + lines);
    }
    return new LogQuery(LogSubscriptionOptions.newBuilder().setTail(-1L - lines));
  }

  /**
   * Returns a query that omits lines from before {@code time}, by the clock of each task's node.
   */
  public LogQuery since(Instant time) {
    Arguments.notNull("time", time);
    return new LogQuery(options.toBuilder().setSince(Durations.toWire(time)));
  }

  /**
   * Returns a query that omits lines from after {@code time}, by the clock of each task's node. The
   * managers reject such a query if it has a {@link #tail} or {@linkplain #follow follows}.
   */
  public LogQuery until(Instant time) {
    Arguments.notNull("time", time);
    return new LogQuery(options.toBuilder().setUntil(Durations.toWire(time)));
  }

  /** Returns a query that keeps streaming new lines, including those of new tasks. */
  public LogQuery follow() {
    return new LogQuery(options.toBuilder().setFollow(true));
  }

  /**
   * Returns a query for the {@linkplain HttpsProxy proxy}'s access log of a service or stack, with
   * one JSON object for each request. It needs the {@linkplain ServiceBuilder#routeOption(String,
   * String) route option} {@code access-log}, and allows no {@link #tail} other than 0.
   */
  public LogQuery accessLog() {
    return new LogQuery(options.toBuilder().setAccessLog(true));
  }

  LogSubscriptionOptions options() {
    return options;
  }
}
