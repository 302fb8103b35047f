package dev.swarm.core.store.plan;

import dev.swarm.core.store.Snapshot;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the cluster state and submits write requests to the leader's control loop. Code outside
 * that loop has no other way to change the state. Thread-safe.
 */
public interface Requests {
  /** The newest committed state that this manager knows. Never blocks. */
  Snapshot snapshot();

  /**
   * Performs a linearizable read: the result includes every change acknowledged before the call,
   * even by another leader. Fails with {@link Rejection.RejectedException} if that cannot be
   * confirmed. The default implementation returns the local snapshot.
   */
  default CompletionStage<Snapshot> read() {
    return CompletableFuture.completedStage(snapshot());
  }

  /**
   * Runs a request handler and commits its changes. Fails with {@link Rejection.RejectedException}
   * if the request is rejected or this manager is not the leader.
   */
  <R> CompletionStage<R> submit(Decision<R> decision);
}
