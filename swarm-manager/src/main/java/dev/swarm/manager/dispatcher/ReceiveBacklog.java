package dev.swarm.manager.dispatcher;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lets the failure detector wait until this manager has handled all network messages received so
 * far, so that a queued heartbeat is not taken for a missing one.
 */
@FunctionalInterface
public interface ReceiveBacklog {
  /** Completes when all messages that arrived before this call have been processed. Never fails. */
  CompletionStage<Void> caughtUp();

  /** Returns an implementation whose {@link #caughtUp} completes immediately. */
  static ReceiveBacklog instant() {
    return () -> CompletableFuture.<Void>completedFuture(null);
  }
}
