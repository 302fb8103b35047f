package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.StreamReceiver;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.NodeUpdate;
import java.util.List;

/**
 * Sends the updates that only native nodes receive: the state of their networks, and which of their
 * tasks may stop. Confined to the dispatcher's event loop.
 */
final class NodeNews {
  private final NodeFeeds feeds = new NodeFeeds();
  private final Withdrawals withdrawals;

  NodeNews(EventLoop events) {
    withdrawals = new Withdrawals(events, feeds);
  }

  /** Processes the commits that led to {@code snapshot}. */
  void committed(Snapshot snapshot, List<Delta> deltas) {
    feeds.committed(snapshot, deltas);
    withdrawals.committed(snapshot, deltas);
  }

  /** Opens a stream that sends the node's networks, then its tasks, then changes to both. */
  NodeFeed follow(
      AgentSession session,
      SentAssignments assignments,
      Snapshot snapshot,
      StreamReceiver<NodeUpdate> receiver) {
    NodeFeed feed = new NodeFeed(session.node, receiver, feeds::upToDate);
    session.startAssignments(assignments, feed);
    feeds.open(snapshot, feed);
    feed.next(assignments.complete(snapshot));
    withdrawals.opened(snapshot, session.node);
    return feed;
  }

  /** Resumes sending on a stream that is writable again. */
  void resume(NodeFeed feed) {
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
    NodeFeed feed = feeds.get(node);
    if (feed == null || !feed.applied(index)) {
      return false;
    }
    withdrawals.followed();
    return true;
  }

  void clear() {
    feeds.clear();
    withdrawals.clear();
  }
}
