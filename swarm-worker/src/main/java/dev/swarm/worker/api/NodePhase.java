package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import java.util.Set;

/**
 * A node's swarm membership state, such as inactive, joining, member or locked, with the allowed
 * transitions.
 */
@PublicApi
public enum NodePhase {
  /** The node holds its data directory, but has not read its membership yet. */
  OPENED,
  /** The node is not in a swarm. */
  INACTIVE,
  /** The node is creating a swarm, or restoring one from a backup. */
  INITIALIZING,
  /** The node is trying to join a swarm, and retries in the background. */
  JOINING,
  /** A join failed permanently. The node must leave before it can join again. */
  JOIN_REFUSED,
  /** The node is a worker or a manager. Its role can change without a transition. */
  MEMBER,
  /** The node is a manager whose keys are encrypted with the unlock key. */
  LOCKED,
  /**
   * The node is a member whose certificate is expired or not yet valid. A worker must rejoin,
   * unless a corrected clock makes the certificate valid. A manager normally recovers by itself.
   */
  EXPIRED,
  /** The node cannot use its state files. It must leave, or be repaired and restarted. */
  FAILED,
  /** The node is closed. This state is final. */
  CLOSED;

  /** Whether a node in this state can change directly to {@code next}. */
  public boolean canChangeTo(NodePhase next) {
    Set<NodePhase> nextPhases =
        switch (this) {
          case OPENED -> Set.of(INACTIVE, JOINING, MEMBER, LOCKED, EXPIRED, FAILED);
          case INACTIVE -> Set.of(INITIALIZING, JOINING, FAILED);
          case JOINING -> Set.of(JOIN_REFUSED, MEMBER, INACTIVE, FAILED);
          case INITIALIZING, MEMBER, EXPIRED -> Set.of(MEMBER, EXPIRED, INACTIVE, FAILED);
          case LOCKED -> Set.of(MEMBER, JOINING, EXPIRED, INACTIVE, FAILED);
          case JOIN_REFUSED, FAILED -> Set.of(INACTIVE);
          case CLOSED -> Set.of();
        };
    return next == CLOSED || nextPhases.contains(next);
  }
}
