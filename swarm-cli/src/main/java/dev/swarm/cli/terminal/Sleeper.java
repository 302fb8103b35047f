package dev.swarm.cli.terminal;

import java.io.InterruptedIOException;
import java.time.Duration;

/** Provides sleeping and a monotonic clock, so that tests can replace both. */
public interface Sleeper {
  /** Returns a monotonic time in nanoseconds from an arbitrary origin. */
  long nanoTime();

  void sleep(Duration duration) throws InterruptedException;

  /** Sleeps. {@code awaited} completes the error message "interrupted while waiting for". */
  default void pause(Duration duration, String awaited) throws InterruptedIOException {
    try {
      sleep(duration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + awaited);
    }
  }

  static Sleeper real() {
    return new Sleeper() {
      @Override
      public long nanoTime() {
        return System.nanoTime();
      }

      @Override
      public void sleep(Duration duration) throws InterruptedException {
        Thread.sleep(duration);
      }
    };
  }
}
