package dev.swarm.cli.sim;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** A seeded random number generator. Each part of the simulation splits off its own stream. */
final class SimRandom {
  private final SplittableRandom random;

  private SimRandom(SplittableRandom random) {
    this.random = random;
  }

  static SimRandom of(long seed) {
    return new SimRandom(new SplittableRandom(seed));
  }

  SimRandom split() {
    return new SimRandom(random.split());
  }

  SplittableRandom generator() {
    return random;
  }

  /** Returns a number from 0 (inclusive) to {@code bound} (exclusive). */
  long below(long bound) {
    return random.nextLong(bound);
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  boolean percent(int percent) {
    return random.nextInt(100) < percent;
  }

  Duration millis(long min, long max) {
    return Duration.ofNanos(random.nextLong(min * 1_000_000, max * 1_000_000 + 1));
  }

  <T> T of(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
