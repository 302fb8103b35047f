package dev.swarm.manager.metrics;

import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Cancellable;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/**
 * Receives the metrics of a manager, and of reconcilers and watches. Called from any thread,
 * including latency-critical ones, so it must be fast and must not block or throw.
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

  /** The numbers that a reconciler reports about its present state. */
  enum ReconcilerCount {
    /** Keys that are due, and whose call has not begun. */
    QUEUED,
    /** Calls that are running. */
    RUNNING,
    /** Calls that have run for 30 s. */
    BLOCKED,
    /** Keys whose last call failed. */
    FAILING
  }

  void took(Work work, long nanos);

  /** Records that a Raft entry of this size was applied. Called on every manager. */
  void applied(int bytes);

  /**
   * Adds a reconciler, until the result is cancelled.
   *
   * @param name the kind of its objects and the keys of its labels, such as {@code service:queue};
   *     several reconcilers can have one name
   * @param counts may be called at any time, from any thread
   */
  default Cancellable reconcilerStarted(String name, ToIntFunction<ReconcilerCount> counts) {
    return () -> {};
  }

  /** Records a reconciler's call, unless a lost leadership or a close has interrupted it. */
  default void reconciled(String name, long nanos, boolean failed) {}

  /**
   * Adds a watch, until the result is cancelled. Each reconciler has one too.
   *
   * @param kind of its objects, such as {@code service}
   * @param stale whether the watch has had a listing, but is not current
   */
  default Cancellable watchStarted(String kind, BooleanSupplier stale) {
    return () -> {};
  }

  /** Records that a watch is current again after it has lost its connection. */
  default void watchReconnected(String kind) {}
}
