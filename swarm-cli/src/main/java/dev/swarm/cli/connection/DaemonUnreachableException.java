package dev.swarm.cli.connection;

import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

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

  DaemonUnreachableException(String message) {
    super(message);
  }

  DaemonUnreachableException(String message, IOException cause) {
    super(message, cause);
  }

  DaemonUnreachableException(List<IOException> ofEachManager) {
    super(ofEachManager.stream().map(Reason::of).collect(Collectors.joining("\n")));
  }
}
