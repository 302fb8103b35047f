package dev.swarm.core.base.io;

import java.time.Duration;

/**
 * Exponential backoff: each delay is twice the previous one, up to a maximum.
 *
 * @param first the delay after the first failure
 * @param max the longest delay
 */
public record Backoff(Duration first, Duration max) {
  public Backoff {
    if (!first.isPositive() || max.compareTo(first) < 0) {
      throw new IllegalArgumentException("invalid backoff range from " + first + " to " + max);
    }
  }

  public Duration after(Duration last) {
    return last.compareTo(max.dividedBy(2)) < 0 ? last.multipliedBy(2) : max;
  }
}
