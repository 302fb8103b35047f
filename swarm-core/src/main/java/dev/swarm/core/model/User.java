package dev.swarm.core.model;

import dev.swarm.v1.UserSpec;
import java.time.Instant;
import java.util.Optional;

/**
 * A person or program that calls the managers from outside the swarm.
 *
 * @param keyDigest pins the user's certificate by its key, so that the credential of an earlier
 *     user of the same name stays revoked
 * @param requestId the ID of the request that issued the credential; may be empty
 */
public record User(
    Meta meta,
    UserSpec spec,
    Instant until,
    String keyDigest,
    String requestId,
    Optional<Renewal> renewal) {
  /** The last renewal, with the key that it replaced and the end of that key's validity. */
  public record Renewal(Instant at, String previousKeyDigest, Instant previousUntil) {}

  public User(Meta meta, UserSpec spec, Instant until, String keyDigest, String requestId) {
    this(meta, spec, until, keyDigest, requestId, Optional.empty());
  }

  /** Returns when the current credential was issued. */
  public Instant issuedAt() {
    return renewal.map(Renewal::at).orElse(meta.createdAt());
  }

  /** Returns when the credential with a key expires; empty if the key is not this user's. */
  public Optional<Instant> expiryOf(String digest) {
    return keyDigest.equals(digest)
        ? Optional.of(until)
        : renewal
            .filter(last -> last.previousKeyDigest().equals(digest))
            .map(Renewal::previousUntil);
  }

  /** Returns the name. */
  public String id() {
    return spec.getName();
  }

  public boolean isExpired(Instant now) {
    return !now.isBefore(until);
  }

  /** Returns the user without any valid credential. A renewal issues a new one. */
  public User revoked() {
    return new User(meta, spec, Instant.EPOCH, keyDigest, "");
  }

  public User withSpec(UserSpec newSpec) {
    return new User(meta, newSpec, until, keyDigest, requestId, renewal);
  }

  public User withMeta(Meta newMeta) {
    return new User(newMeta, spec, until, keyDigest, requestId, renewal);
  }
}
