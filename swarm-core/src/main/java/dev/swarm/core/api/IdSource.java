package dev.swarm.core.api;

import dev.swarm.core.PublicApi;
import dev.swarm.core.Sha256;
import java.util.Arrays;

/** Generates unique IDs of 25 base-36 characters. Thread-safe. */
@FunctionalInterface
@PublicApi
public interface IdSource {
  String next();

  /** Returns random bytes for a secret. The default implementation hashes two new IDs. */
  default byte[] secret(int bytes) {
    return Arrays.copyOf(Sha256.of(next() + next()), bytes);
  }
}
