package dev.swarm.cli.http;

import java.io.IOException;

/** Thrown if the client cannot connect to the daemon. */
public final class DaemonUnreachableException extends IOException {
  private static final long serialVersionUID = 1;

  DaemonUnreachableException(Endpoint endpoint, IOException cause) {
    super(
        "Cannot connect to the swarm daemon at " + endpoint + ". Is the swarm daemon running?",
        cause);
  }

  DaemonUnreachableException(Endpoint endpoint, String why, IOException cause) {
    super("Cannot connect to the swarm daemon at " + endpoint + ": " + why, cause);
  }
}
