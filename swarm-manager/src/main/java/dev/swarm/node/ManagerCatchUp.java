package dev.swarm.node;

import dev.swarm.manager.Manager;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Tracks whether a started manager has applied all that was committed before it became a voter. */
final class ManagerCatchUp {
  private final Manager manager;
  private CompletableFuture<?> read; // guarded by this

  ManagerCatchUp(Manager manager) {
    this.manager = manager;
    read = startRead(manager);
  }

  /** Does not block. Repeats a failed read in the background. */
  synchronized boolean isComplete(Manager running) {
    if (read.isCompletedExceptionally()) {
      read = startRead(manager);
    }
    return running.equals(manager) && read.state() == Future.State.SUCCESS;
  }

  private static CompletableFuture<?> startRead(Manager manager) {
    return manager
        .entered()
        .thenCompose(_ -> manager.ready())
        .thenCompose(_ -> manager.upToDate())
        .toCompletableFuture();
  }
}
