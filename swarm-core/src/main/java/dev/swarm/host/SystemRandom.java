package dev.swarm.host;

import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/** The operating system's randomness, for public entry points whose callers supply none. */
public final class SystemRandom {
  private SystemRandom() {}

  public static RandomGenerator create() {
    return new SecureRandom();
  }
}
