package dev.swarm.manager.dispatcher;

import dev.swarm.core.data.csi.TaskVolumes;
import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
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
  private boolean resync; // guarded by this
  private Snapshot snapshot = Snapshot.EMPTY; // guarded by this
  private List<Delta> deltas = new ArrayList<>(); // guarded by this

  /**
   * The committed cluster state changes that still have to be sent to agents.
   *
   * @param resync whether the changes are unknown, so every agent must register again
   * @param deltas the changes that may affect agents, in commit order
   * @param snapshot the state after the changes
   */
  record Changes(boolean resync, List<Delta> deltas, Snapshot snapshot) {
    /** Returns whether the cluster object changed, which may affect every session. */
    boolean cluster() {
      return deltas.stream().anyMatch(delta -> !delta.clusters().isEmpty());
    }

    Set<NodeId> nodes() {
      Set<NodeId> nodes = new TreeSet<>();
      for (Delta delta : deltas) {
        for (Changed<Node> changed : delta.nodes()) {
          nodes.add(changed.latest().id());
        }
      }
      return nodes;
    }

    /** Returns the tasks whose assignments changed, by node. A task may occur more than once. */
    Map<NodeId, List<TaskId>> tasks() {
      Map<NodeId, List<TaskId>> tasks = new HashMap<>();
      for (Delta delta : deltas) {
        for (Changed<Task> changed : delta.tasks()) {
          if (SentAssignmentsTracker.changesAssignments(changed)) {
            Task task = changed.latest();
            tasks.computeIfAbsent(task.node(), key -> new ArrayList<>()).add(task.id());
          }
        }
        AnonymousVolumeRule.affectedTasks(snapshot, delta)
            .forEach(task ->
                tasks.computeIfAbsent(task.node(), key -> new ArrayList<>()).add(task.id()));
        TaskVolumes.changedUses(delta)
            .forEach(use ->
                tasks
                    .computeIfAbsent(new NodeId(use.getNodeId()), key -> new ArrayList<>())
                    .add(new TaskId(use.getTaskId())));
      }
      return tasks;
    }
  }

  /** Discards the buffer, continues from {@code now} and makes every agent register again. */
  synchronized void begin(Snapshot now) {
    deltas = new ArrayList<>();
    snapshot = now;
    resync = true;
  }

  /**
   * Buffers the changes that led to {@code now}. Returns true if they are the first since the
   * buffer was drained, in which case the caller must arrange to drain it.
   */
  synchronized boolean note(Snapshot now, List<Delta> steps) {
    boolean wasEmpty = deltas.isEmpty();
    snapshot = now;
    for (Delta delta : steps) {
      if (mayAffectAgents(delta)) {
        deltas.add(delta);
      }
    }
    return wasEmpty && !deltas.isEmpty();
  }

  /** Ignores changes to secrets and configs, which reach an agent only together with a task. */
  private static boolean mayAffectAgents(Delta delta) {
    return !delta.tasks().isEmpty()
        || !delta.nodes().isEmpty()
        || !delta.services().isEmpty()
        || !delta.networks().isEmpty()
        || !delta.clusters().isEmpty()
        || !delta.of(StoredKinds.CLUSTER_VOLUMES).isEmpty();
  }

  synchronized Changes take() {
    Changes taken = new Changes(resync, deltas, snapshot);
    deltas = new ArrayList<>();
    resync = false;
    return taken;
  }
}
