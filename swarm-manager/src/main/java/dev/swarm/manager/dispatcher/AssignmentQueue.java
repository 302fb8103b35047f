package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Limits the rate of assignment messages when a change reaches thousands of nodes. Each message
 * causes status reports, and sending all at once would delay heartbeats by many seconds. Nodes are
 * served in order, and changes for a waiting node are merged into its message. Confined to the
 * dispatcher's event loop.
 */
final class AssignmentQueue {
  /** Changes for up to this many nodes are sent immediately, unless other nodes are waiting. */
  static final int IMMEDIATE_NODES_MAX = 1000;

  static final int BATCH_NODES = 100;
  static final Duration BATCH_INTERVAL = Duration.ofMillis(100);

  private final EventLoop events;
  private final BiConsumer<NodeId, List<TaskId>> send;
  private final Map<NodeId, List<TaskId>> waiting = new LinkedHashMap<>();

  /**
   * @param send sends a node the current state of the given tasks
   */
  AssignmentQueue(EventLoop events, BiConsumer<NodeId, List<TaskId>> send) {
    this.events = events;
    this.send = send;
  }

  /** Sends or queues each node's changed tasks. Returns the number of nodes served immediately. */
  int add(Map<NodeId, List<TaskId>> changed) {
    boolean idle = waiting.isEmpty();
    if (idle && changed.size() <= IMMEDIATE_NODES_MAX) {
      changed.forEach(send);
      return changed.size();
    }
    changed.forEach(
        (node, tasks) -> waiting.computeIfAbsent(node, key -> new ArrayList<>()).addAll(tasks));
    if (idle) {
      sendBatch();
    }
    return 0;
  }

  private void sendBatch() {
    Iterator<Map.Entry<NodeId, List<TaskId>>> oldest = waiting.entrySet().iterator();
    for (int sent = 0; sent < BATCH_NODES && oldest.hasNext(); sent++) {
      Map.Entry<NodeId, List<TaskId>> next = oldest.next();
      send.accept(next.getKey(), next.getValue());
      oldest.remove();
    }
    if (!waiting.isEmpty()) {
      events.schedule(BATCH_INTERVAL, this::sendBatch);
    }
  }
}
