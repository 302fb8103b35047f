package dev.swarm.manager.loop;

import dev.swarm.core.port.Clock;
import java.time.Instant;

/**
 * Monotonic timestamps for decisions and Raft entries, based on the system clock. The clock can be
 * behind the log if it was set back or a previous leader's was ahead. Time then advances at half
 * speed until the clock catches up, so a delay at most doubles, however large the skew.
 */
final class EntryTimestampClock {
  private final Clock clock;
  private Instant last = Instant.EPOCH;
  private long lastNanos;

  EntryTimestampClock(Clock clock) {
    this.clock = clock;
    lastNanos = clock.nanoTime();
  }

  /**
   * @param newest the timestamp of the latest Raft entry
   */
  Instant now(Instant newest) {
    long nanos = clock.nanoTime();
    Instant slow = later(newest, last.plusNanos((nanos - lastNanos) / 2));
    last = later(slow, clock.now());
    lastNanos = nanos;
    return last;
  }

  private static Instant later(Instant a, Instant b) {
    return a.isAfter(b) ? a : b;
  }
}
