package dev.swarm.worker.network;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.Set;

/**
 * The state of Docker Engine's own swarm mode, which competes with this node for VXLAN IDs. The two
 * can share a host if they are different nodes and use different VXLAN ports.
 *
 * @param nodeId the engine's node ID; empty while its swarm node is not running, as when locked
 * @param vxlanPort the data path port of the engine's swarm; 0 if unknown, as on a worker
 */
public record EngineSwarmMode(boolean isMember, String nodeId, int vxlanPort) {
  public static final EngineSwarmMode INACTIVE = new EngineSwarmMode(false, "", 0);

  private static final Set<String> MEMBER_STATES = Set.of("active", "pending", "locked");

  private static final String MEMBER =
      "this node's Docker Engine is itself a member of a Docker swarm, which uses the same VXLAN"
          + " IDs: make the engine leave that swarm, or take it over with 'swarm adopt'";

  /** Reads the engine's reply to {@code GET /info}. */
  public static EngineSwarmMode of(JsonNode info) {
    JsonNode swarm = info.path("Swarm");
    String state = swarm.path("LocalNodeState").asText();
    String nodeId = swarm.path("NodeID").asText();
    // After a failure, the engine restarts its swarm node but can keep reporting the error.
    return MEMBER_STATES.contains(state) || (state.equals("error") && !nodeId.isEmpty())
        ? new EngineSwarmMode(true, nodeId, swarm.path("Cluster").path("DataPathPort").asInt())
        : INACTIVE;
  }

  /**
   * Returns why the node {@code self} must not use the engine at all. If both have one node ID,
   * each would remove the other's containers.
   */
  public Optional<String> taskConflict(String self) {
    return isMember && !nodeId.isEmpty() && nodeId.equals(self)
        ? Optional.of(
            "this node's Docker Engine runs its own swarm mode with this node's ID: stop the"
                + " engine, move the 'swarm' directory out of its data root, and start it again")
        : Optional.empty();
  }

  /**
   * Returns why the node {@code self} cannot run overlay tasks, or an empty string.
   *
   * @param failure why the kernel cannot be configured, or an empty string
   */
  String overlayProblem(String self, int ownVxlanPort, String failure) {
    if (!isMember) {
      return failure;
    }
    if (vxlanPort == ownVxlanPort) {
      return taskConflict(self).orElse(MEMBER);
    }
    // An unknown port may be another one, so only a failure shows a conflict.
    return taskConflict(self)
        .orElse(vxlanPort == 0 && !failure.isEmpty() ? MEMBER + " (" + failure + ")" : failure);
  }
}
