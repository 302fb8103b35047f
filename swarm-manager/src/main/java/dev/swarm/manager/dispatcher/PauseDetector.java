package dev.swarm.manager.dispatcher;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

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
   * @param pause how long this process may have been paused; zero for a short pause or none
   */
  record ElapsedTime(long nowNanos, Duration counted, Duration pause) {
    boolean paused() {
      return !pause.isZero();
    }
  }

  PauseDetector(Duration every, long nowNanos, Instant now) {
    this.every = every;
    lastNanos = nowNanos;
    lastTime = now;
  }

  Duration sinceCheck(long nowNanos) {
    return Duration.ofNanos(nowNanos - lastNanos);
  }

  /** Measures the time since the last check, which scheduled this one {@code planned} later. */
  ElapsedTime measure(Duration planned, long nowNanos, Instant now) {
    Duration steady = sinceCheck(nowNanos);
    Duration ofDay = Duration.between(lastTime, now);
    lastNanos = nowNanos;
    lastTime = now;
    // A forward clock adjustment looks like a suspend, which is harmless.
    Duration passed = ofDay.minus(steady).compareTo(LATE) > 0 ? ofDay : steady;
    Duration counted = Collections.min(List.of(steady, planned.plus(every)));
    boolean paused = passed.minus(planned).compareTo(LATE) > 0;
    return new ElapsedTime(nowNanos, counted, paused ? passed.minus(every) : Duration.ZERO);
  }
}
