package dev.swarm.worker.lifecycle;

import dev.swarm.worker.identity.KeyPassphrase;
import java.util.Optional;

/**
 * The parameters with which a node starts as a member of a swarm.
 *
 * @param unlock the key that encrypts a manager's keys on disk; empty if autolock is off
 * @param manager creates the part of the node that acts as a manager
 */
public record Startup(Kind kind, Optional<KeyPassphrase> unlock, ManagerRole.Factory manager) {
  public enum Kind {
    /** The node becomes the only manager of a new, restored or forced cluster. */
    BOOTSTRAP,
    JOIN,
    RESUME
  }
}
