package dev.swarm.manager.loop;

import dev.swarm.core.port.Clock;
import java.time.Instant;

/**
 * Supplies Raft entry timestamps that follow the system clock but never go backward. While the
 * system clock is behind the latest entry, time advances at half speed. A timer, such as a restart
 * delay, therefore takes at most twice as long, however large the skew.
 */
final class EntryTimestampClock {
  private final Clock clock;
  private Instant last = Instant.EPOCH;
  private long lastNanos;

  EntryTimestampClock(Clock clock) {
    this.clock = clock;
    lastNanos = clock.nanoTime();
  }

  /** Returns the next Raft entry's timestamp, never before {@code newest}, the latest entry's. */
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
