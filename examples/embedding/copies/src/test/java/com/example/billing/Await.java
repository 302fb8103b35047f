package com.example.billing;

import java.time.Duration;

/** Repeats assertions until they pass. */
final class Await {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  interface Check {
    void run() throws Exception;
  }

  private Await() {}

  /** Returns how long the check took to pass, or throws its last failure. */
  static Duration until(Check check) throws Exception {
    long start = System.nanoTime();
    String lastFailure = "";
    while (true) {
      try {
        check.run();
        return Duration.ofNanos(System.nanoTime() - start);
      } catch (AssertionError e) {
        if (System.nanoTime() - start > TIMEOUT.toNanos()) {
          throw e;
        }
        if (!lastFailure.equals(e.getMessage())) {
          lastFailure = e.getMessage();
          System.out.printf("%tT waiting: %s%n", System.currentTimeMillis(), lastFailure);
        }
        Thread.sleep(Duration.ofMillis(100));
      }
    }
  }
}
