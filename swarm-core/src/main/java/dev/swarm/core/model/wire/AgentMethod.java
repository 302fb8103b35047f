package dev.swarm.core.model.wire;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;

/**
 * A kind of request that the leader can send to an agent.
 *
 * @param name identifies the method on the wire, so it must never change
 */
public record AgentMethod<Q extends Message, R extends Message>(
    String name, Parser<Q> requests, Parser<R> answers) {
  /** The size limit of a serialized answer. */
  public static final int ANSWER_BYTES_MAX = 1 << 20;

  /** The size limit of the error message of a failed request. */
  public static final int ERROR_BYTES_MAX = 1 << 10;
}
