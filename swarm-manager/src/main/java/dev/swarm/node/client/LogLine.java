package dev.swarm.node.client;

import com.google.protobuf.ByteString;
import dev.swarm.core.PublicApi;
import java.time.Instant;

/**
 * One line of a task's output.
 *
 * @param taskId the task that wrote the line; empty in a notice that lines of a service are missing
 * @param nodeId the task's node
 * @param time when the engine received the line, by the node's clock
 * @param stderr whether the task wrote to standard error instead of standard output
 * @param data the raw bytes, including the line terminator
 */
@PublicApi
public record LogLine(String taskId, String nodeId, Instant time, boolean stderr, ByteString data) {
  /** Returns the line decoded as UTF-8, without its line terminator. */
  public String text() {
    return data.toStringUtf8().replaceFirst("\r?\n\\z", "");
  }
}
