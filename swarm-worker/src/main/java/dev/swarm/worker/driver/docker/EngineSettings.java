package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Caches the engine's {@code /info}, for which the engine starts several processes. Its version,
 * data root and security options change only with a restart, and a restart ends all event streams.
 * The answer is therefore kept only while an event stream stays open. Thread-safe.
 */
final class EngineSettings {
  private record State(int streams, Optional<JsonNode> info) {}

  private final Supplier<JsonNode> request;
  private final AtomicReference<State> state =
      new AtomicReference<>(new State(0, Optional.empty()));

  /** Lets tasks that start together share one request. */
  private final ReentrantLock asking = new ReentrantLock();

  EngineSettings(Supplier<JsonNode> request) {
    this.request = request;
  }

  void streamOpened() {
    forget(1);
  }

  void streamEnded() {
    forget(-1);
  }

  private void forget(int moreStreams) {
    state.updateAndGet(old -> new State(old.streams() + moreStreams, Optional.empty()));
  }

  JsonNode info() {
    asking.lock();
    try {
      State before = state.get();
      JsonNode info = before.info().orElseGet(request);
      if (before.streams() > 0) {
        state.compareAndSet(before, new State(before.streams(), Optional.of(info)));
      }
      return info;
    } finally {
      asking.unlock();
    }
  }

  String version() {
    return info().path("ServerVersion").asText();
  }
}
