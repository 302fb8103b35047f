package dev.swarm.cli.daemon.api.routes.backend;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.worker.api.LocalNodeStatus;
import java.util.List;

/** The local node's state, which is all that the routes that only read need. Thread-safe. */
public interface LocalSwarmStatus {
  /** Returns this node's status. Waits for a limited time while the daemon loads its state. */
  LocalNodeStatus status();

  /** Like {@link #status}, but never waits. Must be fast, because every ping calls it. */
  default LocalNodeStatus currentStatus() {
    return status();
  }

  /** Waits for a limited time while the daemon loads its state. */
  default void awaitLoaded() {}

  /** Like {@link #status}, but waits a few seconds for a manager that is starting. */
  default LocalNodeStatus managerStatus() {
    return status();
  }

  /** Throws a 503 {@link ApiErrorException} unless this node is an available manager. */
  default void requireManager() {
    LocalNodeStatus status = managerStatus();
    if (!status.controlAvailable()) {
      throw ApiErrorException.unavailable(status.whyNoManager());
    }
  }

  /** Returns the warnings about this node that {@code docker info} shows. Never blocks. */
  default List<String> warnings() {
    return List.of();
  }
}
