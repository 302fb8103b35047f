package dev.swarm.worker.driver.docker;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** One lock for each key. The locks are not reentrant. Thread-safe. */
final class KeyedLocks {
  /** The release of each key's last caller. */
  private final Map<String, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

  /** Runs {@code work} after the earlier calls with the same key have ended. */
  <T> T holding(String key, Supplier<T> work) {
    CompletableFuture<Void> released = new CompletableFuture<>();
    CompletableFuture<Void> previous = last.put(key, released);
    try {
      if (previous != null) {
        previous.join();
      }
      return work.get();
    } finally {
      last.remove(key, released);
      released.complete(null);
    }
  }
}
