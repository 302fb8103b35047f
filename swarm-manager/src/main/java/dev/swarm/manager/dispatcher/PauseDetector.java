package dev.swarm.manager.dispatcher;

import java.time.Duration;
import java.time.Instant;

/**
 * Detects pauses of this manager's process, caused by garbage collection, an overloaded host,
 * {@code SIGSTOP} or a system suspend. Paused time does not count toward heartbeat timeouts.
 *
 * <p>The monotonic clock stops during a suspend, so only the wall clock reveals that case.
 */
final class PauseDetector {
  /** A check that is more than this late indicates a pause. */
  static final Duration LATE = Duration.ofMillis(500);

  private final Duration every;
  private long lastNanos;
  private Instant lastTime;

  /**
   * The time between two heartbeat timeout checks.
   *
   * @param counted the part that counts toward heartbeat timeouts
   * @param pause how long this process was paused; zero for a short pause or none
   */
  record ElapsedTime(Duration counted, Duration pause) {
    boolean paused() {
      return !pause.isZero();
    }
  }

  PauseDetector(Duration every, long nowNanos, Instant now) {
    this.every = every;
    lastNanos = nowNanos;
    lastTime = now;
  }

  ElapsedTime measure(long nowNanos, Instant now) {
    Duration steady = Duration.ofNanos(nowNanos - lastNanos);
    Duration ofDay = Duration.between(lastTime, now);
    lastNanos = nowNanos;
    lastTime = now;
    // A forward clock adjustment looks like a suspend, which is harmless.
    Duration passed = ofDay.minus(steady).compareTo(LATE) > 0 ? ofDay : steady;
    Duration late = passed.minus(every);
    Duration counted = steady.compareTo(every.multipliedBy(2)) > 0 ? every.multipliedBy(2) : steady;
    return new ElapsedTime(counted, late.compareTo(LATE) > 0 ? late : Duration.ZERO);
  }
}
