package dev.swarm.worker.driver.process;

import java.time.Duration;

/**
 * Schedules attempts to kill an exited task's leftover processes: immediately, then with
 * exponential backoff after each failure. Times are monotonic nanoseconds. Thread-safe.
 */
final class ProcessCleanupBackoff {
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final int DOUBLINGS_MAX = 6;

  private boolean begun;
  private int failures;
  private long notBefore;

  /**
   * Returns whether the caller should try to kill the leftover processes now. False while backing
   * off, or once an attempt runs or has succeeded.
   */
  synchronized boolean begin(long now) {
    if (begun || (failures > 0 && now - notBefore < 0)) {
      return false;
    }
    begun = true;
    return true;
  }

  /** Records a failed attempt, and returns whether it was the first. */
  synchronized boolean failed(long now) {
    begun = false;
    notBefore = now + PAUSE.multipliedBy(1L << Math.min(failures, DOUBLINGS_MAX)).toNanos();
    failures++;
    return failures == 1;
  }
}
