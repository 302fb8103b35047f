package dev.swarm.cli.http;

import java.io.IOException;

/**
 * Thrown for an HTTP error response from the daemon. Carries the status and the daemon's message.
 */
public final class DaemonErrorException extends IOException {
  private static final long serialVersionUID = 1;

  private final int status;
  private final String verbatim;

  public DaemonErrorException(int status, String message) {
    this(status, message, message);
  }

  DaemonErrorException(int status, String message, String verbatim) {
    super(message);
    this.status = status;
    this.verbatim = verbatim;
  }

  /** Returns this error without the changes of {@link DockerCommandHintRewriter}. */
  public DaemonErrorException verbatim() {
    return new DaemonErrorException(status, verbatim);
  }

  public int status() {
    return status;
  }

  /** Returns whether this is a version conflict: the object changed after it was read. */
  public boolean isVersionConflict() {
    return String.valueOf(getMessage()).contains("update out of sequence");
  }

  /**
   * Whether the route is unavailable: on Docker Engine, on an older daemon or leader, or below its
   * feature level. A route's own 404 counts too.
   */
  public boolean isUnsupported() {
    return notFound()
        || status == 501
        || (status == 403 && String.valueOf(getMessage()).contains("unknown gRPC method"));
  }

  public boolean notFound() {
    return status == 404;
  }
}
