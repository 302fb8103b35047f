package dev.swarm.cli.connection;

import dev.swarm.core.model.WireMarker;
import java.io.IOException;

/**
 * Thrown for an HTTP error response from the daemon. Carries the status and the daemon's message.
 * Docker's API has no error codes, so this class decodes the texts that commands act on.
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
    return verbatim.contains("update out of sequence");
  }

  /** Whether a join timed out and continues in the background. */
  public boolean isJoinTimeout() {
    return verbatim.contains("will continue in the background");
  }

  /** Whether a node cannot be removed yet, because it is still leaving the Raft group. */
  public boolean isDemotionUnfinished() {
    return WireMarker.DEMOTION_UNFINISHED.isIn(verbatim);
  }

  public boolean isAlreadyInSwarm() {
    return verbatim.contains("already part of a swarm");
  }

  /**
   * Whether the daemon needs an advertise address and, like Docker Engine, does not name the flag.
   */
  public boolean needsAdvertiseAddressHint() {
    return (verbatim.contains("could not choose an IP address to advertise")
            || verbatim.contains("could not find the system's IP address"))
        && !verbatim.contains("--advertise-addr");
  }

  /** Whether the route does not exist, as opposed to the requested object. */
  public boolean isUnknownRoute() {
    return notFound() && verbatim.equals("page not found");
  }

  /**
   * Whether the route is unavailable: on Docker Engine, on an older daemon or leader, or below its
   * feature level. A route's own 404 counts too.
   */
  public boolean isUnsupported() {
    return notFound()
        || status == 501
        || (status == 403 && WireMarker.UNKNOWN_GRPC_METHOD.isIn(verbatim));
  }

  public boolean notFound() {
    return status == 404;
  }
}
