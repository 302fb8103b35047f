package dev.swarm.manager.metrics;

import dev.swarm.core.PublicApi;

/**
 * Receives a manager's timing and size metrics. Called from any thread, including latency-critical
 * ones, so it must be fast and must not block or throw.
 */
@PublicApi
public interface Measures {
  /** Discards all metrics. */
  Measures NONE =
      new Measures() {
        @Override
        public void took(Work work, long nanos) {}

        @Override
        public void applied(int bytes) {}
      };

  /** The operations that are timed. */
  enum Work {
    /** One control loop iteration, which turns the queued work into one Raft entry. */
    TURN,
    /** An entry, from its proposal until it is committed and applied. */
    COMMIT,
    /** Writing a Raft snapshot to disk. */
    SNAPSHOT,
    /** A read request. */
    READ,
    /** A write request, until it is committed or rejected. */
    WRITE,
    /** A task, from its creation until it is reported as running. */
    SCHEDULING,
    /** A node failure, from the last heartbeat until the node is marked Down. */
    DETECTION,
    /** A replacement task, from the failed node's last heartbeat until the task runs. */
    REPLACEMENT
  }

  void took(Work work, long nanos);

  /** Records that a Raft entry of this size was applied. Called on every manager. */
  void applied(int bytes);
}
