package dev.swarm.manager.raft;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Detects when this Raft replica has applied everything that was committed before it started. The
 * target is the leader's commit index. A new leader's index may be too low, so the replica must
 * also apply an entry of that leader's term. Thread-safe.
 */
final class CatchUpTracker {
  private static final long NOTHING = -1;

  private final CompletableFuture<Void> reached = new CompletableFuture<>();
  private long targetTerm = NOTHING; // guarded by this
  private long targetIndex = NOTHING; // guarded by this
  private long appliedTerm = NOTHING; // guarded by this
  private long appliedIndex = NOTHING; // guarded by this

  /**
   * Records the leader's term and commit index from an accepted AppendEntries call. The first call
   * sets the index that this replica must reach.
   */
  void onLeaderMessage(long term, long committed) {
    if (isReached()) {
      return; // the usual case after startup
    }
    synchronized (this) {
      if (targetTerm == NOTHING) {
        targetTerm = term;
        targetIndex = committed;
      }
    }
    checkReached();
  }

  void applied(long term, long index) {
    if (isReached()) {
      return;
    }
    synchronized (this) {
      appliedTerm = Math.max(appliedTerm, term);
      appliedIndex = Math.max(appliedIndex, index);
    }
    checkReached();
  }

  private void checkReached() {
    boolean caughtUp;
    synchronized (this) {
      caughtUp = targetTerm != NOTHING && appliedTerm >= targetTerm && appliedIndex >= targetIndex;
    }
    if (caughtUp) {
      reached.complete(null);
    }
  }

  boolean isReached() {
    return reached.isDone();
  }

  /** Completes when the replica has caught up, on the thread that detects it. */
  CompletionStage<Void> reached() {
    return reached;
  }
}
