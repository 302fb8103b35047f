package dev.swarm.cli.e2e.lab;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Polls a condition until it holds or a timeout expires. A timeout reports the last failure. */
public final class Poller {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration POLL_INTERVAL_MAX = Duration.ofSeconds(1);

  /** Benchmarks run only by name, and the time that they wait is their result. */
  private static final boolean MEASURING = System.getProperty("it.test", "").contains("Benchmark");

  private Poller() {}

  /**
   * Waits until {@code condition} returns true. An exception counts as false. A condition that
   * starts a process is polled less and less often, because it takes CPU time from the nodes.
   *
   * @return the time waited
   */
  public static Duration await(String what, Duration limit, Callable<Boolean> condition) {
    long start = System.nanoTime();
    Duration interval = POLL_INTERVAL;
    while (true) {
      long runs = ExternalCommands.runs();
      Throwable why = evaluate(condition);
      Duration waited = Duration.ofNanos(System.nanoTime() - start);
      if (why == null) {
        return waited;
      }
      if (waited.compareTo(limit) > 0) {
        throw new AssertionError(
            "waited %d s for: %s (%.500s)".formatted(limit.toSeconds(), what, why.getMessage()),
            why);
      }
      pause(interval);
      if (ExternalCommands.runs() != runs && !MEASURING) {
        interval = Collections.min(List.of(interval.plus(POLL_INTERVAL), POLL_INTERVAL_MAX));
      }
    }
  }

  public static void assertStaysTrue(String what, Duration time, Callable<Boolean> condition) {
    long start = System.nanoTime();
    do {
      Throwable why = evaluate(condition);
      if (why != null) {
        throw new AssertionError("no longer so: " + what, why);
      }
      pause(POLL_INTERVAL);
    } while (System.nanoTime() - start < time.toNanos());
  }

  private static @Nullable Throwable evaluate(Callable<Boolean> condition) {
    try {
      return condition.call() ? null : new AssertionError("it does not hold");
    } catch (AssertionError | Exception e) {
      return e;
    }
  }

  public static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }
}
