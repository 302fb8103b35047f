package dev.swarm.cli.sim;

import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import docker.swarmkit.v1.AssignmentsMessage;

/**
 * Checks that an agent's assignment stream has no gaps: it starts with a complete message, and each
 * incremental message applies to the previous one.
 */
final class AssignmentStreamChecker implements StreamReceiver<AssignmentsMessage> {
  private final Simulation simulation;
  private final NodeId node;
  private final StreamReceiver<AssignmentsMessage> receiver;
  private String reference = "";
  private int received;

  AssignmentStreamChecker(
      Simulation simulation, NodeId node, StreamReceiver<AssignmentsMessage> receiver) {
    this.simulation = simulation;
    this.node = node;
    this.receiver = receiver;
  }

  @Override
  public void next(AssignmentsMessage message) {
    if (simulation.hasBug(InjectedBug.SKIPPED_ASSIGNMENT) && ++received % 4 == 0) {
      return;
    }
    boolean follows =
        switch (message.getType()) {
          case COMPLETE -> reference.isEmpty() && message.getAppliesTo().isEmpty();
          case INCREMENTAL -> !reference.isEmpty() && message.getAppliesTo().equals(reference);
          case UNRECOGNIZED -> false;
        };
    if (!follows || message.getResultsIn().isEmpty()) {
      simulation.reportViolation(
          "assignments of %s have a gap: %s for '%s' after '%s'"
              .formatted(node, message.getType(), message.getAppliesTo(), reference));
    }
    reference = message.getResultsIn();
    receiver.next(message);
  }

  @Override
  public void closed(String cause) {
    receiver.closed(cause);
  }
}
