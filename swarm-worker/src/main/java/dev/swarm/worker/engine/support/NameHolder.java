package dev.swarm.worker.engine.support;

import dev.swarm.v1.HeldNames;

/**
 * Keeps container names in use, so that Docker Compose cannot start a project that the swarm runs.
 * Methods block, and are thread-safe.
 */
public interface NameHolder {
  /** Continues to hold the names of the daemon's previous run. */
  void resume();

  /** Holds exactly these names, and takes each again when it becomes free. */
  void hold(HeldNames names);

  /** Whether a name of the project is still held. */
  boolean holds(String project);
}
