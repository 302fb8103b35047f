package dev.swarm.core.report.maintenance;

import dev.swarm.core.model.Node;
import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.NodeMaintenance;

/**
 * Detects that a host has rebooted since its command started. The node's state is no evidence: the
 * node is still Ready when {@code reboot} returns, a fast reboot never makes it Down, and a leader
 * change makes it register again.
 */
final class RebootDetector {
  /** The evidence of a reboot, best first. */
  enum Evidence {
    /** The Swarm daemon reports the kernel's boot ID. */
    NODE_BOOT_ID,
    /** Docker Engine reports none, but the client reads it from the host. */
    CLIENT_BOOT_ID,
    /**
     * An upgrade of the engine also restarts the agent, so only a start after the command counts.
     */
    AGENT_START
  }

  private RebootDetector() {}

  static Evidence evidence(NodeMaintenance step, Node node, AdvanceMaintenanceRequest request) {
    if (!step.getBootId().isEmpty() && !node.description().getBootId().isEmpty()) {
      return Evidence.NODE_BOOT_ID;
    }
    return request.getReadsBootId() && !step.getClientBootId().isEmpty()
        ? Evidence.CLIENT_BOOT_ID
        : Evidence.AGENT_START;
  }

  static boolean hasRebooted(NodeMaintenance step, Node node, AdvanceMaintenanceRequest request) {
    return switch (evidence(step, node, request)) {
      case NODE_BOOT_ID -> !node.description().getBootId().equals(step.getBootId());
      case CLIENT_BOOT_ID ->
          !request.getBootId().isEmpty() && !request.getBootId().equals(step.getClientBootId());
      case AGENT_START -> step.getRestartedAfterCommand();
    };
  }

  /** Whether the client should read the boot ID. Until the agent restarts, that is pointless. */
  static boolean wantsBootId(NodeMaintenance step) {
    return step.getBootId().isEmpty()
        && !step.getClientBootId().isEmpty()
        && (step.getPhase() == NodeMaintenance.Phase.RESUMING
            || (step.getPhase() == NodeMaintenance.Phase.REBOOTING && step.getRestarted()));
  }
}
