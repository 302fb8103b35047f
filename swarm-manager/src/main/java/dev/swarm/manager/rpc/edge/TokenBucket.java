package dev.swarm.manager.rpc.edge;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** A token bucket rate limiter with a burst size, a rate per second and a maximum wait. */
final class TokenBucket {
  private final long intervalNanos;
  private final long restNanos;
  private final long waitNanosMax;
  private long next;

  TokenBucket(int perSecond, int burst, Duration waitMax, long nowNanos) {
    intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
    restNanos = intervalNanos * (burst - 1);
    waitNanosMax = waitMax.toNanos();
    next = nowNanos - restNanos;
  }

  /**
   * Reserves a token and returns the wait in nanoseconds, or empty if the wait would be too long.
   */
  synchronized OptionalLong reserve(long nowNanos) {
    if (next - (nowNanos - restNanos) < 0) {
      next = nowNanos - restNanos;
    }
    long wait = Math.max(0, next - nowNanos);
    if (wait > waitNanosMax) {
      return OptionalLong.empty();
    }
    next += intervalNanos;
    return OptionalLong.of(wait);
  }

  synchronized void refund() {
    next -= intervalNanos;
  }
}
