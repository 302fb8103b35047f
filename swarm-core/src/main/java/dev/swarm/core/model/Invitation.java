package dev.swarm.core.model;

import docker.swarmkit.v1.NodeSpec;
import java.time.Instant;
import java.util.Optional;

/**
 * A join token with an optional expiry and use limit. The token's secret is not stored.
 *
 * @param id a one-way hash of the token
 * @param rootDigest digest of the root CA certificate that the token pins
 * @param until the expiry time, if any
 * @param usesMax how many nodes may join with the token; 0 for unlimited
 * @param node the initial role, availability and labels of joining nodes
 */
public record Invitation(
    String id,
    Meta meta,
    String rootDigest,
    Optional<Instant> until,
    int usesMax,
    int uses,
    NodeSpec node) {

  /** Whether a join token is still usable, or why it is not. */
  public enum State {
    OPEN,
    USED_UP,
    EXPIRED,
    /** The root CA was rotated, so a node with this token would not trust the cluster. */
    OUTDATED
  }

  /**
   * Returns the token's state at {@code now}.
   *
   * @param currentRoot the digest of the cluster's root CA certificate
   */
  public State state(Instant now, String currentRoot) {
    if (usesMax > 0 && uses >= usesMax) {
      return State.USED_UP;
    }
    if (until.filter(end -> !now.isBefore(end)).isPresent()) {
      return State.EXPIRED;
    }
    return rootDigest.equals(currentRoot) ? State.OPEN : State.OUTDATED;
  }

  /** Returns a copy with the use count incremented. */
  public Invitation used() {
    return new Invitation(id, meta, rootDigest, until, usesMax, uses + 1, node);
  }

  public Invitation withMeta(Meta newMeta) {
    return new Invitation(id, newMeta, rootDigest, until, usesMax, uses, node);
  }
}
