package dev.swarm.core.pki;

import java.security.SecureRandom;
import java.util.Random;

/** A seeded {@link SecureRandom} that makes test failures reproducible. */
final class SeededSecureRandom extends SecureRandom {
  private static final long serialVersionUID = 1L;

  private final Random random;

  SeededSecureRandom(long seed) {
    this.random = new Random(seed);
  }

  @Override
  public void nextBytes(byte[] bytes) {
    random.nextBytes(bytes);
  }
}
