package dev.swarm.manager.dispatcher;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lets a caller wait until this manager has handled all messages received so far. */
@FunctionalInterface
public interface ReceiveBacklog {
  /** Completes when all messages that arrived before this call have been processed. Never fails. */
  CompletionStage<Void> caughtUp();

  /** Returns a backlog that is always empty. */
  static ReceiveBacklog instant() {
    return () -> CompletableFuture.<Void>completedFuture(null);
  }
}
