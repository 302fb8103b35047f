package dev.swarm.cli.sim;

import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.UpdateReader;
import dev.swarm.core.network.view.ViewChange;
import dev.swarm.v1.NodeUpdate;
import docker.swarmkit.v1.AssignmentsMessage;

/**
 * Checks the update stream to a node: each complete network view must match the state committed at
 * its index, indexes must not decrease, and assignments must have no gaps.
 */
final class NodeUpdateStreamChecker implements StreamReceiver<NodeUpdate> {
  private final Simulation simulation;
  private final NodeId node;
  private final StreamReceiver<NodeUpdate> receiver;
  private final AssignmentStreamChecker assignments;
  private final UpdateReader reader = new UpdateReader();
  private NetworkView view = NetworkView.EMPTY;

  NodeUpdateStreamChecker(Simulation simulation, NodeId node, StreamReceiver<NodeUpdate> receiver) {
    this.simulation = simulation;
    this.node = node;
    this.receiver = receiver;
    assignments =
        new AssignmentStreamChecker(
            simulation,
            node,
            new StreamReceiver<>() {
              @Override
              public void next(AssignmentsMessage message) {
                receiver.next(NodeUpdate.newBuilder().setAssignments(message).build());
              }

              @Override
              public void closed(String cause) {
                receiver.closed(cause);
              }
            });
  }

  @Override
  public void next(NodeUpdate message) {
    if (message.hasAssignments()) {
      assignments.next(message.getAssignments());
      return;
    }
    if (message.hasNetworks()) {
      reader.take(message.getNetworks(), view).ifPresent(this::check);
    }
    receiver.next(message);
  }

  private void check(ViewChange change) {
    if (change.index() < view.index()) {
      simulation.reportViolation(
          "%s is told of networks at index %d after %d"
              .formatted(node, change.index(), view.index()));
    }
    view = view.apply(change);
    NetworkView committed = simulation.invariants().networksOf(node, change.index());
    if (!ViewChange.between(committed, view).networks().isEmpty()) {
      simulation.reportViolation(
          "%s is told %s, at index %d it was %s"
              .formatted(node, view.networks(), change.index(), committed.networks()));
    }
  }

  @Override
  public void closed(String cause) {
    receiver.closed(cause);
  }
}
