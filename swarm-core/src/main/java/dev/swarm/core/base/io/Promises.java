package dev.swarm.core.base.io;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a component's incomplete futures. On close, these and all later futures fail, so that no
 * caller waits forever. Thread-safe.
 */
public final class Promises {
  private final Set<CompletableFuture<?>> open = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Throwable end;

  /**
   * Returns a tracked future for the caller to complete. After {@link #close} it has already
   * failed.
   */
  public <T> CompletableFuture<T> open() {
    return track(new CompletableFuture<>());
  }

  /** Returns a stage that mirrors {@code stage}, unless {@link #close} fails it first. */
  public <T> CompletionStage<T> follow(CompletionStage<T> stage) {
    CompletableFuture<T> promise = open();
    stage.whenComplete((value, error) -> {
      if (error == null) {
        promise.complete(value);
      } else {
        promise.completeExceptionally(error);
      }
    });
    return promise;
  }

  private <T> CompletableFuture<T> track(CompletableFuture<T> promise) {
    // Register first: otherwise a close between the check and the registration would be missed.
    open.add(promise);
    var _ = promise.whenComplete((value, error) -> open.remove(promise));
    Throwable why = end;
    if (why != null) {
      promise.completeExceptionally(why);
    }
    return promise;
  }

  public boolean isClosed() {
    return end != null;
  }

  /** Fails all pending and later futures with {@code why}. A second call does nothing. */
  public void close(Throwable why) {
    synchronized (this) {
      if (end != null) {
        return;
      }
      end = why;
    }
    open.forEach(promise -> promise.completeExceptionally(why));
  }
}
