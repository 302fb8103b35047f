package dev.swarm.node.adopt;

import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.NodeRole;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The progress of an adoption.
 *
 * @param source the Docker node that is taken over; empty if there is no adoption
 * @param nodes the other nodes that were Ready under Docker; empty unless a manager runs here
 * @param awaitsEngine whether this node still waits for its Docker Engine to be started
 * @param holdEndsAt the latest time at which orchestration resumes, while it is paused and the
 *     manager runs
 * @param advice the next step for the operator; empty if there is none
 */
@PublicApi
public record AdoptionStatus(
    Phase phase,
    Optional<Source> source,
    List<AwaitedNode> nodes,
    boolean awaitsEngine,
    Optional<Instant> holdEndsAt,
    String advice) {
  public AdoptionStatus {
    nodes = List.copyOf(nodes);
  }

  /** The stages of an adoption. */
  public enum Phase {
    /** Nothing was adopted, or the adoption was reverted. */
    NONE,
    /** The adoption began, but this node has not started. Adopt again, or revert. */
    INTERRUPTED,
    /** Orchestration is paused while the nodes reconnect. */
    WAITING,
    /** The node runs normally, and Docker's state is still set aside. */
    ADOPTED,
    /** The node has left the adopted swarm, and Docker's state is still set aside. */
    LEFT,
    /** A revert began but did not complete. Revert again. */
    REVERTING,
    /** The deletion of Docker's state began but did not complete. Finish again. */
    FINISHING,
    /** Docker's state is deleted. */
    FINISHED
  }

  /**
   * The Docker node that is taken over.
   *
   * @param from Docker's {@code swarm} directory
   * @param setAside the path to which that directory is renamed
   * @param address the host and port that this node advertises
   */
  public record Source(
      Path from,
      Path setAside,
      NodeRole role,
      String clusterId,
      String nodeId,
      String address,
      Instant startedAt) {}

  /**
   * A node that is expected to reconnect.
   *
   * @param reconnected whether the node is Ready now
   */
  public record AwaitedNode(String id, String hostname, boolean reconnected) {}
}
