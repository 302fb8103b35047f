package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Buffers committed changes that have not been sent to agents yet. Filled on the Raft log's thread
 * and drained on the dispatcher's event loop.
 */
final class AgentChangeBuffer {
  private final AgentSessions sessions;
  private Map<NodeId, Set<TaskId>> tasks = new HashMap<>(); // guarded by this
  private Set<NodeId> nodes = new TreeSet<>(); // guarded by this
  private boolean cluster; // guarded by this
  private boolean resync; // guarded by this
  private Snapshot snapshot = Snapshot.EMPTY; // guarded by this
  private List<Delta> deltas = new ArrayList<>(); // guarded by this

  /** Creates a buffer that keeps task changes only for nodes with a session. */
  AgentChangeBuffer(AgentSessions sessions) {
    this.sessions = sessions;
  }

  /**
   * The changes since the buffer was last drained.
   *
   * @param cluster whether the cluster object changed, which affects every session
   * @param resync whether the changes are unknown, so every agent must register again
   * @param deltas all changes, in commit order
   * @param snapshot the state after the changes
   */
  record Changes(
      Map<NodeId, Set<TaskId>> tasks,
      Set<NodeId> nodes,
      boolean cluster,
      boolean resync,
      List<Delta> deltas,
      Snapshot snapshot) {}

  /**
   * Discards the buffered changes, restarts from the cluster state {@code now} and makes every
   * agent register again.
   */
  synchronized void begin(Snapshot now) {
    Changes _ = take();
    snapshot = now;
    resync = true;
  }

  /** Buffers the changes that led to {@code now}. Returns whether any change affects an agent. */
  synchronized boolean note(Snapshot now, List<Delta> steps) {
    boolean any = false;
    snapshot = now;
    for (Delta delta : steps) {
      if (delta.isEmpty()) {
        continue;
      }
      deltas.add(delta);
      any |= !delta.networks().isEmpty() || !delta.services().isEmpty();
      for (Changed<Task> changed : delta.tasks()) {
        NodeId node = changed.latest().node();
        if (!node.isNone() && sessions.contains(node)) {
          tasks.computeIfAbsent(node, n -> new TreeSet<>()).add(changed.latest().id());
        }
        any |= !node.isNone();
      }
      for (Changed<Node> changed : delta.nodes()) {
        nodes.add(changed.latest().id());
        any = true;
      }
      cluster |= !delta.clusters().isEmpty();
      any |= cluster;
    }
    return any;
  }

  synchronized Changes take() {
    Changes taken = new Changes(tasks, nodes, cluster, resync, deltas, snapshot);
    deltas = new ArrayList<>();
    tasks = new HashMap<>();
    nodes = new TreeSet<>();
    cluster = false;
    resync = false;
    return taken;
  }
}
