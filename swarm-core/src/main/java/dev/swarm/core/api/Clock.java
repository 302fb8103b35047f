package dev.swarm.core.api;

import dev.swarm.core.PublicApi;
import java.time.Instant;

/** A source of wall-clock and monotonic time, either real or simulated. */
@PublicApi
public interface Clock {
  /** Returns the wall-clock time. It may jump, so never use it to measure durations. */
  Instant now();

  /** Returns monotonic nanoseconds from an arbitrary origin, for measuring durations. */
  long nanoTime();
}
