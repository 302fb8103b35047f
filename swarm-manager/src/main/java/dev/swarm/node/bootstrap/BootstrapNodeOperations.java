package dev.swarm.node.bootstrap;

import dev.swarm.v1.BootstrapSwarm;
import java.util.Optional;

/**
 * The calls that automatic swarm formation makes on the local node: init, join and promote. Methods
 * may block.
 */
public interface BootstrapNodeOperations {
  enum MembershipState {
    OUTSIDE,
    /** An init or join is in progress. */
    JOINING,
    /** The join was rejected and is not retried. */
    REFUSED,
    /** The node is a member, even if it is locked or has failed. */
    INSIDE
  }

  MembershipState membershipState();

  /**
   * Initializes a swarm.
   *
   * @param advertise the advertise address; empty to choose one automatically
   */
  void init(String advertise);

  /** Joins a swarm as a worker, so that a failed join cannot affect the quorum. */
  void join(BootstrapSwarm swarm, String advertise);

  /** Returns the local node's ID, or empty if it is a manager. */
  Optional<String> worker();

  /**
   * Promotes the worker {@code nodeId} if the local node is a manager and the swarm has fewer than
   * {@code most} managers.
   */
  void promote(String nodeId, int most);

  void clearRejectedJoin();

  /**
   * Returns the worker join token and manager addresses; empty unless this node is a ready manager.
   */
  BootstrapSwarm joinInfo();
}
