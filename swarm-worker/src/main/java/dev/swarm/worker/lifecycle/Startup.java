package dev.swarm.worker.lifecycle;

import dev.swarm.worker.identity.KeyPassphrase;
import java.time.Duration;
import java.util.Optional;

/**
 * The parameters with which a node starts as a member of a swarm.
 *
 * @param unlock the key that encrypts a manager's keys on disk; empty if autolock is off
 * @param manager creates the part of the node that acts as a manager
 * @param patience how long a new manager may take to become ready; at least 30 s
 */
public record Startup(
    Kind kind, Optional<KeyPassphrase> unlock, ManagerRole.Factory manager, Duration patience) {
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(30);

  public Startup {
    patience = patience.compareTo(TIMEOUT_MIN) < 0 ? TIMEOUT_MIN : patience;
  }

  public Startup(Kind kind, Optional<KeyPassphrase> unlock, ManagerRole.Factory manager) {
    this(kind, unlock, manager, TIMEOUT_MIN);
  }

  public enum Kind {
    /** The node becomes the only manager of an adopted or forced cluster. */
    BOOTSTRAP,
    JOIN,
    RESUME,
    /**
     * The node creates or restores a cluster. If it stops meanwhile, its next start undoes that.
     */
    CREATE
  }
}
