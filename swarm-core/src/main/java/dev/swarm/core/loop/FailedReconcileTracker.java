package dev.swarm.core.loop;

import dev.swarm.core.base.io.Backoff;
import dev.swarm.core.store.plan.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the objects whose controller threw while reconciling them. Each is retried with
 * exponential backoff, and whenever it changes.
 */
final class FailedReconcileTracker {
  private static final Backoff DELAYS = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));

  private final Map<Key, Duration> delays = new LinkedHashMap<>();

  /** Returns the objects whose controller keeps throwing, in the order of their first failure. */
  List<Key> keys() {
    return List.copyOf(delays.keySet());
  }

  Instant retryAt(Key key, Instant now) {
    Duration delay = delays.merge(key, DELAYS.first(), (last, first) -> DELAYS.after(last));
    return now.plus(delay);
  }

  /**
   * Resets an object's backoff after a successful reconciliation, and returns whether it had been
   * failing.
   */
  boolean succeeded(Key key) {
    return !delays.isEmpty() && delays.remove(key) != null;
  }

  void clear() {
    delays.clear();
  }
}
