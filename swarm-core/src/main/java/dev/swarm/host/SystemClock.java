package dev.swarm.host;

import dev.swarm.core.api.Clock;
import java.time.Instant;

/** A {@code Clock} that reads the system's wall clock and monotonic clock. */
public final class SystemClock implements Clock {
  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }
}
