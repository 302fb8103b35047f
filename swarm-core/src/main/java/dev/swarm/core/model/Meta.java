package dev.swarm.core.model;

import java.time.Instant;

/**
 * The version and timestamps of an object.
 *
 * @param version the Raft log sequence number of the last change, which an update must supply
 * @param createdAtMillis in epoch milliseconds, like the update time
 */
public record Meta(long version, long createdAtMillis, long updatedAtMillis) {
  public static final Meta NONE = new Meta(0, 0, 0);

  public Instant createdAt() {
    return Instant.ofEpochMilli(createdAtMillis);
  }

  public Instant updatedAt() {
    return Instant.ofEpochMilli(updatedAtMillis);
  }

  /**
   * Returns a copy with a new version and update time. For a new object, also sets the creation
   * time.
   */
  public Meta touched(long version, long atMillis) {
    return this == NONE
        ? new Meta(version, atMillis, atMillis)
        : new Meta(version, createdAtMillis, atMillis);
  }
}
