package dev.swarm.host;

import java.security.SecureRandom;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The operating system's randomness, for public entry points whose callers supply none. */
public final class SystemRandom {
  private SystemRandom() {}

  public static RandomGenerator create() {
    return new SecureRandom();
  }

  /** Returns a separate generator, which is as repeatable as {@code seeds}. Not for secrets. */
  public static RandomGenerator seededBy(RandomGenerator seeds) {
    return new SplittableRandom(seeds.nextLong());
  }
}
