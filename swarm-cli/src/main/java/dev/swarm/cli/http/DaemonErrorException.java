package dev.swarm.cli.http;

import java.io.IOException;

/**
 * Thrown for an HTTP error response from the daemon. Carries the status and the daemon's message.
 */
public final class DaemonErrorException extends IOException {
  private static final long serialVersionUID = 1;

  private final int status;

  public DaemonErrorException(int status, String message) {
    super(message);
    this.status = status;
  }

  public int status() {
    return status;
  }

  /** Returns whether this is a version conflict: the object changed after it was read. */
  public boolean isVersionConflict() {
    return String.valueOf(getMessage()).contains("update out of sequence");
  }

  public boolean notFound() {
    return status == 404;
  }
}
