package dev.swarm.cli.terminal;

import java.time.Duration;

/** Provides sleeping and a monotonic clock, so that tests can replace both. */
public interface Sleeper {
  /** Returns a monotonic time in nanoseconds from an arbitrary origin. */
  long nanoTime();

  void sleep(Duration duration) throws InterruptedException;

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
