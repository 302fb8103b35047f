package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.FollowRequest;
import dev.swarm.v1.NodeUpdate;
import java.util.List;

/**
 * Sends overlay network state to nodes, except those that run Docker Engine. Also notifies a node
 * when other nodes no longer route new connections to a task marked for shutdown, so that the task
 * can stop without losing requests. Confined to the dispatcher's event loop.
 */
final class NodeUpdateSender {
  private final NetworkStatePublisher feeds;
  private final TaskDrainTracker taskDrainTracker;

  NodeUpdateSender(EventLoop events, Runnable requestRound) {
    feeds = new NetworkStatePublisher(events, requestRound);
    taskDrainTracker = new TaskDrainTracker(events, feeds);
  }

  /** Returns the number of nodes that were sent a network update. */
  int committed(Snapshot snapshot, List<Delta> deltas) {
    int updated = feeds.committed(snapshot, deltas);
    taskDrainTracker.committed(snapshot, deltas);
    return updated;
  }

  /** Opens a stream that sends the node's networks, then its tasks, then changes to both. */
  NodeUpdateStream follow(
      AgentSession session,
      FollowRequest request,
      SentAssignmentsTracker assignments,
      Snapshot snapshot,
      StreamReceiver<NodeUpdate> receiver) {
    NodeUpdateStream feed =
        new NodeUpdateStream(
            session.node,
            request.getAcceptsPackedEndpoints(),
            receiver,
            feeds::upToDate,
            feeds::stopped);
    session.startAssignments(assignments, feed);
    feeds.open(snapshot, feed);
    feed.next(assignments.complete(snapshot));
    taskDrainTracker.opened(snapshot, session.node);
    return feed;
  }

  void resume(NodeUpdateStream feed) {
    if (feed.isOpen()) {
      feeds.resume(feed);
    }
  }

  /**
   * Records that the node has applied the network updates up to {@code index}.
   *
   * @return false if the node has no stream or that index was not sent
   */
  boolean applied(NodeId node, long index) {
    NodeUpdateStream feed = feeds.get(node);
    if (feed == null || !feed.applied(index)) {
      return false;
    }
    taskDrainTracker.scheduleCheck();
    return true;
  }

  void clear() {
    feeds.clear();
    taskDrainTracker.clear();
  }
}
