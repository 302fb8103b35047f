package dev.swarm.cli.remedy;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Lets time pass for the remedy tests that do not run in the simulator. */
public final class RealTime {
  private RealTime() {}

  /** Returns whether the condition holds within the limit. */
  public static boolean waitUntil(BooleanSupplier condition, Duration limit, Duration interval) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        return false;
      }
      LockSupport.parkNanos(interval.toNanos());
    }
    return true;
  }
}
