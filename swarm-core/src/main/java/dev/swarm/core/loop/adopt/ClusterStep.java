package dev.swarm.core.loop.adopt;

import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import java.util.List;
import java.util.Map;

/** The next step of {@code swarm adopt --cluster}. */
public sealed interface ClusterStep {
  /** A change on one machine, with the progress message's verb. */
  enum HostAction {
    /** Starts Docker Engine, and unlocks whichever daemon is locked. */
    START("Starting and unlocking"),
    CONVERT("Converting"),
    /** Also restarts Docker Engine, even if the Swarm daemon has nothing to revert. */
    REVERT("Reverting"),
    FINISH("Deleting Docker's state on"),
    JOIN("Joining"),
    LEAVE("Releasing");

    private final String verb;

    HostAction(String verb) {
      this.verb = verb;
    }

    public String verb() {
      return verb;
    }
  }

  /** A change to one node object, with the progress message's verb. */
  enum NodeAction {
    DEMOTE("Demoting"),
    PROMOTE("Promoting"),
    DRAIN("Draining"),
    ACTIVATE("Activating"),
    REMOVE("Removing");

    private final String verb;

    NodeAction(String verb) {
      this.verb = verb;
    }

    public String verb() {
      return verb;
    }
  }

  record OnHost(HostAction action, Machine machine) implements ClusterStep {}

  record OnNode(NodeAction action, String nodeId, String name) implements ClusterStep {}

  /** Replaces those labels of a node that begin with {@link ServicePins#LABEL_PREFIX}. */
  record Label(String nodeId, String name, Map<String, String> labels) implements ClusterStep {}

  /**
   * Replaces a service's constraints, unless they are no longer {@code from}.
   *
   * @param temporary whether the record must first store {@code from}
   */
  record Constrain(
      String serviceId, String name, List<String> from, List<String> to, boolean temporary)
      implements ClusterStep {}

  /**
   * Nothing can be done yet.
   *
   * @param awaited completes "waiting for"
   * @param machineIds the machines whose facts must be gathered again
   */
  record Wait(String awaited, List<String> machineIds) implements ClusterStep {}

  /** Only the operator can remove the obstacle. */
  record Stop(String reason) implements ClusterStep {}

  record Done() implements ClusterStep {}
}
