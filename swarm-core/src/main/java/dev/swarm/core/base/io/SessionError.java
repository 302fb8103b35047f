package dev.swarm.core.base.io;

import java.util.List;

/**
 * Why an agent lost its session or could not open one. An {@link AgentLink} reports only a text, so
 * {@link #decode} classifies that text. No other code may interpret it.
 *
 * @param message the explanation for users
 */
public record SessionError(Kind kind, String message) {
  /** The errors to which a node reacts with more than a retry. */
  public enum Kind {
    /** The manager does not know this node. */
    UNKNOWN_NODE,
    /** Another machine has this node's identity. */
    COPY_OF_NODE,
    /** The manager does not implement the method. */
    UNIMPLEMENTED,
    /** The manager's state predates a restore from a backup. */
    OUTDATED_MANAGER,
    HEARTBEAT_TIMEOUT,
    OTHER,
    /** The connection to the manager failed, as opposed to that manager's call of the leader. */
    UNREACHABLE,
    /** The swarm was restored from a backup, and no administrator has readmitted this node. */
    NEEDS_READMISSION
  }

  private static final String NOT_READMITTED =
      "needs readmission, because the swarm was restored from a backup";

  /** How gRPC reports a socket's error, and a TCP proxy that has no manager behind it. */
  private static final List<String> CONNECTION_ERRORS =
      List.of(
          "UNAVAILABLE: io exception",
          "UNAVAILABLE: Connection closed while performing TLS negotiation");

  /** Classifies a text that is, or ends with, an error of a manager or of its connection. */
  public static SessionError decode(String text) {
    if (text.startsWith(AgentLink.UNIMPLEMENTED)) {
      return new SessionError(Kind.UNIMPLEMENTED, text);
    }
    if (CONNECTION_ERRORS.stream().anyMatch(text::startsWith)) {
      return new SessionError(Kind.UNREACHABLE, text);
    }
    if (text.contains(AgentLink.COPY_OF_NODE)) {
      return new SessionError(Kind.COPY_OF_NODE, text);
    }
    if (text.contains(NOT_READMITTED)) {
      return new SessionError(Kind.NEEDS_READMISSION, text);
    }
    return text.endsWith(AgentLink.UNKNOWN_NODE)
        ? new SessionError(Kind.UNKNOWN_NODE, text)
        : other(text);
  }

  /** Returns the error with which a manager refuses a node that an operator has removed. */
  public static String removalOf(String nodeId) {
    return "node " + nodeId + " is not, or no longer, part of this swarm: it was removed";
  }

  /** Returns the error with which a restored swarm refuses a node from before the restore. */
  public static String readmissionOf(String nodeId) {
    return "node %s %s: to readmit it, run 'swarm node readmit %s' on a manager"
        .formatted(nodeId, NOT_READMITTED, nodeId);
  }

  /** Whether that node was removed. A manager may also forward such an error about itself. */
  public boolean reportsRemovalOf(String nodeId) {
    return message.contains(removalOf(nodeId));
  }

  public static SessionError other(String message) {
    return new SessionError(Kind.OTHER, message);
  }

  public SessionError withPrefix(String prefix) {
    return new SessionError(kind, prefix + message);
  }
}
