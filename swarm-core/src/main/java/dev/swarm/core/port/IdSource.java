package dev.swarm.core.port;

import dev.swarm.core.PublicApi;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** Generates unique IDs of 25 base-36 characters. Thread-safe. */
@FunctionalInterface
@PublicApi
public interface IdSource {
  String next();

  /** Returns random bytes for a secret. The default implementation hashes two new IDs. */
  default byte[] secret(int bytes) {
    try {
      byte[] drawn = (next() + next()).getBytes(StandardCharsets.UTF_8);
      return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(drawn), bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime has no SHA-256", e);
    }
  }
}
