package dev.swarm.manager;

import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Lets callers wait, through a future, until the committed cluster state satisfies a predicate.
 * Thread-safe.
 */
final class StateConditionNotifier implements CommitListener {
  private record Waiter(Predicate<Snapshot> condition, CompletableFuture<Snapshot> result) {}

  private final Supplier<Snapshot> current;
  private final Executor executor;
  private final List<Waiter> waiters = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  /** Creates a notifier that completes futures on {@code executor}, off the Raft log's thread. */
  StateConditionNotifier(Supplier<Snapshot> current, Executor executor) {
    this.current = current;
    this.executor = executor;
  }

  CompletionStage<Snapshot> when(Predicate<Snapshot> condition) {
    Waiter waiter = new Waiter(condition, new CompletableFuture<>());
    // Register before checking, or a commit between the two steps would be missed.
    waiters.add(waiter);
    if (!closed) {
      completeIfMet(waiter, current.get());
    }
    if (closed) {
      end(waiter);
    }
    return waiter.result.minimalCompletionStage();
  }

  private void completeIfMet(Waiter waiter, Snapshot snapshot) {
    boolean holds;
    try {
      holds = waiter.condition.test(snapshot);
    } catch (RuntimeException | Error failure) {
      // A bug in the caller's condition must not stop the committing thread.
      waiters.remove(waiter);
      completeOnExecutor(() -> waiter.result.completeExceptionally(failure));
      return;
    }
    if (holds && waiters.remove(waiter)) {
      completeOnExecutor(() -> waiter.result.complete(snapshot));
    }
  }

  private void completeOnExecutor(Runnable completion) {
    try {
      executor.execute(completion);
    } catch (RejectedExecutionException closing) {
      completion.run();
    }
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    waiters.forEach(waiter -> completeIfMet(waiter, snapshot));
  }

  @Override
  public void restored(Snapshot snapshot) {
    waiters.forEach(waiter -> completeIfMet(waiter, snapshot));
  }

  /** Fails every future that waits for a condition, including those requested later. */
  void close() {
    closed = true;
    waiters.forEach(this::end);
  }

  private void end(Waiter waiter) {
    waiters.remove(waiter);
    waiter.result.completeExceptionally(ManagerLifecycle.closedException());
  }
}
