package dev.swarm.cli.e2e.lab;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Runs independent actions concurrently, so that their waits overlap. */
public final class Concurrently {
  private Concurrently() {}

  public static void run(Runnable... actions) {
    forEach(List.of(actions), Runnable::run);
  }

  /** Waits for every action, even if one fails, and then throws one of the failures. */
  public static <T> void forEach(Collection<T> items, Consumer<T> action) {
    CompletableFuture<?>[] running =
        items.stream()
            .map(item ->
                CompletableFuture.runAsync(
                    () -> action.accept(item), Thread.ofPlatform().daemon()::start))
            .toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(running).join();
    } catch (CompletionException e) {
      // JUnit tells a failed test from a skipped one by the exception's type.
      switch (e.getCause()) {
        case Error error -> throw error;
        case RuntimeException exception -> throw exception;
        case null, default -> throw e;
      }
    }
  }
}
