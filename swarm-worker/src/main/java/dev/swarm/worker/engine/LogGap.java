package dev.swarm.worker.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.LogCursor;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogStream;

/** Marks missing output in a task's log with a line, because a log stream cannot carry an error. */
public final class LogGap {
  public static final String OVERTAKEN = "the task wrote faster than its log was read";
  private static final int REASON_BYTES_MAX = 400;

  private LogGap() {}

  /**
   * Returns the line, on a stream that the reader selected.
   *
   * @param at no later than the next line, because a client resumes after the newest line
   */
  public static LogMessage notice(String why, Timestamp at, LogOptions options) {
    String text = LogCursor.GAP_PREFIX + Excerpt.of(Printable.of(why), REASON_BYTES_MAX) + ")\n";
    return LogMessage.newBuilder()
        .setTimestamp(at)
        .setStream(options.stderr() ? LogStream.LOG_STREAM_STDERR : LogStream.LOG_STREAM_STDOUT)
        .setData(ByteString.copyFromUtf8(text))
        .build();
  }
}
