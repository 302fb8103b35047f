package dev.swarm.manager;

import dev.swarm.core.api.IdSource;
import dev.swarm.core.pki.Base36;
import java.security.SecureRandom;

/**
 * Generates IDs from a secure random source. Each has about 129 random bits, so collisions are
 * negligible. Thread-safe.
 */
public final class RandomIds implements IdSource {
  private static final int BYTES = 17;
  private static final int DRAWN_DIGITS = 27;
  private static final int DIGITS = 25;

  private final SecureRandom random;

  public RandomIds(SecureRandom random) {
    this.random = random;
  }

  @Override
  public byte[] secret(int bytes) {
    byte[] drawn = new byte[bytes];
    random.nextBytes(drawn);
    return drawn;
  }

  @Override
  public String next() {
    byte[] bytes = new byte[BYTES];
    random.nextBytes(bytes);
    // Skip the first of the 27 digits, which is not uniformly distributed.
    return Base36.encode(bytes, DRAWN_DIGITS).substring(1, 1 + DIGITS);
  }
}
