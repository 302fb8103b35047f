package dev.swarm.cli.identity;

import dev.swarm.core.api.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A test clock whose wall time is set by the test. Its monotonic time is real, plus any skipped
 * time.
 */
final class MovableClock implements Clock {
  volatile Instant now = Instant.parse("2026-03-01T12:00:00Z");
  private final AtomicLong skippedNanos = new AtomicLong();

  @Override
  public Instant now() {
    return now;
  }

  @Override
  public long nanoTime() {
    return System.nanoTime() + skippedNanos.get();
  }

  void skip(Duration duration) {
    skippedNanos.addAndGet(duration.toNanos());
  }
}
