package dev.swarm.worker.driver.docker;

import dev.swarm.core.api.Clock;
import java.time.Duration;

/**
 * Tracks whether the container engine responds. The engine counts as unavailable only after 10 s
 * without a response, so that a quick restart is tolerated. Thread-safe.
 */
final class EngineAvailability {
  static final Duration AWAY_AFTER = Duration.ofSeconds(10);

  private final Clock clock;
  private volatile Runnable changed = () -> {};

  // Guarded by this:
  private boolean unresponsive;
  private long unresponsiveSince;
  private boolean away;

  EngineAvailability(Clock clock) {
    this.clock = clock;
  }

  /**
   * Registers a callback for the start and end of an engine outage. It runs on the detecting
   * thread.
   */
  void whenChanged(Runnable changed) {
    this.changed = changed;
  }

  void answered() {
    boolean back;
    synchronized (this) {
      back = away;
      unresponsive = false;
      away = false;
    }
    if (back) {
      changed.run();
    }
  }

  /**
   * Records that Docker Engine did not answer. Declares an outage if calls have been failing for 10
   * s.
   */
  void unanswered() {
    boolean gone = false;
    synchronized (this) {
      long now = clock.nanoTime();
      if (!unresponsive) {
        unresponsive = true;
        unresponsiveSince = now;
      }
      if (!away && now - unresponsiveSince >= AWAY_AFTER.toNanos()) {
        away = true;
        gone = true;
      }
    }
    if (gone) {
      changed.run();
    }
  }

  synchronized boolean isAway() {
    return away;
  }
}
