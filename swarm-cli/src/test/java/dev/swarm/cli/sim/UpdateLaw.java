package dev.swarm.cli.sim;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.NetworkView;
import dev.swarm.core.network.UpdateReader;
import dev.swarm.core.network.ViewChange;
import dev.swarm.core.port.StreamReceiver;
import dev.swarm.v1.NodeUpdate;
import docker.swarmkit.v1.AssignmentsMessage;

/**
 * Checks the update stream to a node: each complete network view must match the state committed at
 * its index, indexes must not decrease, and assignments must have no gaps.
 */
final class UpdateLaw implements StreamReceiver<NodeUpdate> {
  private final World world;
  private final NodeId node;
  private final StreamReceiver<NodeUpdate> receiver;
  private final StreamLaw assignments;
  private final UpdateReader reader = new UpdateReader();
  private NetworkView view = NetworkView.EMPTY;

  UpdateLaw(World world, NodeId node, StreamReceiver<NodeUpdate> receiver) {
    this.world = world;
    this.node = node;
    this.receiver = receiver;
    assignments =
        new StreamLaw(
            world,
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
      reader.take(message.getNetworks()).ifPresent(this::check);
    }
    receiver.next(message);
  }

  private void check(ViewChange change) {
    if (change.index() < view.index()) {
      world.broken(
          "%s is told of networks at index %d after %d"
              .formatted(node, change.index(), view.index()));
    }
    view = view.apply(change);
    NetworkView committed = world.laws().networksOf(node, change.index());
    if (!ViewChange.between(committed, view).networks().isEmpty()) {
      world.broken(
          "%s is told %s, at index %d it was %s"
              .formatted(node, view.networks(), change.index(), committed.networks()));
    }
  }

  @Override
  public void closed(String cause) {
    receiver.closed(cause);
  }
}
