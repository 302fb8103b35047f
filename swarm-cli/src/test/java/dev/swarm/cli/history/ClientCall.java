package dev.swarm.cli.history;

import java.util.Optional;

/** A client's create, update or read of a versioned object, together with its result. */
sealed interface ClientCall {
  enum Answer {
    DONE,
    REFUSED,
    UNKNOWN
  }

  /**
   * @param value unique among all writes
   */
  record Create(String value, Answer answer) implements ClientCall {}

  /**
   * @param version the expected current version, which the client read earlier
   */
  record Update(long version, String value, Answer answer) implements ClientCall {}

  /**
   * @param seen empty if the object did not exist
   */
  record Read(Optional<VersionedValue> seen) implements ClientCall {}
}
