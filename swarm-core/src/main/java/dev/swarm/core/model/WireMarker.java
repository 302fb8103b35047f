package dev.swarm.core.model;

import org.jspecify.annotations.Nullable;

/**
 * The parts of messages that another process acts on, because the API has no field for the fact.
 * Docker or released versions send and expect these texts, so they must not change.
 */
public enum WireMarker {
  /** In a task's reason. */
  CANARY("canary", Position.START),
  /** In a task's reason. */
  VOLUME_LEFT_BEHIND(" stayed behind ", Position.ANYWHERE),
  /** In a task's error: the exit code is the task's own. */
  NON_ZERO_EXIT("non-zero exit", Position.ANYWHERE),
  /** In a warning or a failed check: the engine is part of a Docker swarm. */
  ADOPTION_HINT("swarm adopt --check", Position.ANYWHERE),
  /** In a warning: the node's machine does not have its advertise or data path address. */
  FOREIGN_ADDRESS("advertises the address", Position.ANYWHERE),
  NETWORK_USED_BY_TASK("in use by task", Position.ANYWHERE),
  /** In the refusal to remove a secret. */
  SECRET_USED_BY_VOLUME("is in use by cluster volume", Position.ANYWHERE),
  /** In a task's error: the sharing mode of a cluster volume excludes the task. */
  VOLUME_USED_BY_SERVICE("is in use by service", Position.ANYWHERE),
  /** In the refusal to remove a node: a later attempt can succeed. */
  DEMOTION_UNFINISHED("its demotion has not finished", Position.ANYWHERE),
  /** Some nodes did not deliver their logs. */
  INCOMPLETE_LOGS("warning: incomplete log stream", Position.START),
  UNKNOWN_GRPC_METHOD("unknown gRPC method", Position.ANYWHERE);

  private enum Position {
    START,
    ANYWHERE
  }

  private final String text;
  private final Position position;

  WireMarker(String text, Position position) {
    this.text = text;
    this.position = position;
  }

  public String text() {
    return text;
  }

  public boolean isIn(@Nullable String message) {
    return message != null
        && (position == Position.START ? message.startsWith(text) : message.contains(text));
  }
}
