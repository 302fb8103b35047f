package dev.swarm.worker.driver.docker;

import dev.swarm.worker.engine.EngineException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs blocking engine calls on an executor. An unanswered call fails with a {@link
 * EngineException#isAway() retryable} exception.
 *
 * @param executor must provide a thread for every task
 */
record EngineCallRunner(Executor executor) {
  <T> CompletableFuture<T> run(Supplier<T> call) {
    return CompletableFuture.supplyAsync(() -> answered(call), executor);
  }

  <T, R> CompletableFuture<R> then(CompletableFuture<T> stage, Function<T, R> call) {
    return stage.thenApplyAsync(value -> answered(() -> call.apply(value)), executor);
  }

  static <T> T answered(Supplier<T> call) {
    try {
      return call.get();
    } catch (ApiException | CompletionException e) {
      Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
      if (cause instanceof ApiException api && api.isUnanswered()) {
        throw EngineException.away(api.text(), api);
      }
      throw e;
    }
  }

  /** Returns whether {@code error} means that Docker Engine was unreachable. */
  static boolean isAway(Throwable error) {
    Throwable cause =
        error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    return cause instanceof EngineException known && known.isAway();
  }
}
