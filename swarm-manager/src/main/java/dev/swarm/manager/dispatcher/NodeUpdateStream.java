package dev.swarm.manager.dispatcher;

import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.v1.NodeUpdate;
import docker.swarmkit.v1.AssignmentsMessage;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Streams assignments and network updates to one node, with backpressure. While the transport is
 * not writable, messages are queued and further network changes are coalesced. Confined to the
 * dispatcher's event loop.
 */
final class NodeUpdateStream implements StreamReceiver<AssignmentsMessage> {
  final NodeId node;

  /** Whether the node can read packed endpoints. */
  final boolean readsPacked;

  private final StreamReceiver<NodeUpdate> receiver;
  private final Consumer<NodeUpdateStream> beforeTasks;
  private final Consumer<NodeUpdateStream> stopped;
  private final Queue<NodeUpdate> waiting = new ArrayDeque<>();
  private final SortedMap<String, NetworkState> sentNetworks = new TreeMap<>();
  private final SortedSet<String> stale = new TreeSet<>();
  private long sentIndex;
  private long appliedIndex;
  private boolean open = true;

  /**
   * Creates a stream. {@code beforeTasks} sends pending network updates, which assignments may
   * depend on.
   *
   * @param stopped notified when the stream closes
   */
  NodeUpdateStream(
      NodeId node,
      boolean readsPacked,
      StreamReceiver<NodeUpdate> receiver,
      Consumer<NodeUpdateStream> beforeTasks,
      Consumer<NodeUpdateStream> stopped) {
    this.node = node;
    this.readsPacked = readsPacked;
    this.receiver = receiver;
    this.beforeTasks = beforeTasks;
    this.stopped = stopped;
  }

  boolean isOpen() {
    return open;
  }

  void stop() {
    open = false;
    waiting.clear();
    stopped.accept(this);
  }

  @Override
  public void next(AssignmentsMessage message) {
    beforeTasks.accept(this);
    send(NodeUpdate.newBuilder().setAssignments(message).build());
  }

  @Override
  public void closed(String cause) {
    stop();
    receiver.closed(cause);
  }

  void send(NodeUpdate update) {
    waiting.add(update);
    drain();
  }

  /** Sends queued messages while the transport is writable. Returns whether it can accept more. */
  boolean drain() {
    while (!waiting.isEmpty() && receiver.isReady()) {
      receiver.next(waiting.remove());
    }
    return isReady();
  }

  @Override
  public boolean isReady() {
    return waiting.isEmpty() && receiver.isReady();
  }

  /** Marks a network as changed since it was last sent to the node. */
  void outdated(String network) {
    stale.add(network);
  }

  boolean isOutdated() {
    return !stale.isEmpty();
  }

  /** Returns the state of each network as last sent or queued for the node. */
  SortedMap<String, NetworkState> sentNetworks() {
    return Collections.unmodifiableSortedMap(sentNetworks);
  }

  SortedSet<String> outdated() {
    return Collections.unmodifiableSortedSet(stale);
  }

  /**
   * Queues overlay network messages for the node.
   *
   * @param now the state of the changed networks after the node applies these messages
   */
  void sendNetworks(
      long index, SortedMap<String, NetworkState> now, Collection<NodeUpdate> updates) {
    sentNetworks.keySet().removeAll(stale);
    sentNetworks.putAll(now);
    stale.clear();
    sentIndex = index;
    waiting.addAll(updates);
    drain();
  }

  /**
   * Records that the node has applied the network updates up to {@code index}.
   *
   * @return false if {@code index} is negative or beyond the last index sent
   */
  boolean applied(long index) {
    if (index < 0 || index > sentIndex) {
      return false;
    }
    appliedIndex = Math.max(appliedIndex, index);
    return true;
  }

  /**
   * Returns the Raft index of the node's last applied update, or {@link Long#MAX_VALUE} if it is up
   * to date.
   */
  long appliedUpTo() {
    return stale.isEmpty() && appliedIndex == sentIndex ? Long.MAX_VALUE : appliedIndex;
  }
}
