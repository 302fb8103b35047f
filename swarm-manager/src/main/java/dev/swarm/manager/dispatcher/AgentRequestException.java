package dev.swarm.manager.dispatcher;

/** A request from the leader to an agent failed. The message does not name the agent's node. */
public final class AgentRequestException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Why the request failed. */
  public enum Kind {
    /** The node runs Docker Engine, which accepts no requests. */
    DOCKER_ENGINE,
    /** The node, or the manager that forwards its calls, is too old for the request. */
    OLDER_VERSION,
    /** The node has no session with this manager, or the session ended before the answer. */
    NOT_CONNECTED,
    TIMEOUT,
    /** The agent answered with an error, or with a malformed message. */
    FAILED
  }

  private final Kind kind;

  public AgentRequestException(Kind kind, String message) {
    super(message, null, true, false); // an expected result: no stack trace
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
