package dev.swarm.core.model;

import dev.swarm.v1.UserSpec;
import java.time.Instant;

/**
 * A person or program that calls the managers from outside the swarm.
 *
 * @param keyDigest pins the user's certificate by its key, so that the credential of an earlier
 *     user of the same name stays revoked
 * @param requestId the ID of the request that created the user; may be empty
 */
public record User(Meta meta, UserSpec spec, Instant until, String keyDigest, String requestId) {
  /** Returns the name. */
  public String id() {
    return spec.getName();
  }

  public boolean isExpired(Instant now) {
    return !now.isBefore(until);
  }

  public User withSpec(UserSpec newSpec) {
    return new User(meta, newSpec, until, keyDigest, requestId);
  }

  public User withMeta(Meta newMeta) {
    return new User(newMeta, spec, until, keyDigest, requestId);
  }
}
