package dev.swarm.core.orchestration.rebalance;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the replicas of a service run.
 *
 * @param byNode the running tasks, highest replica number first
 * @param unsettled why moves cannot be planned now
 */
record ReplicaLayout(Map<NodeId, List<Task>> byNode, Optional<String> unsettled) {
  static ReplicaLayout of(Snapshot snapshot, Service service) {
    ServiceTasks tasks = snapshot.tasksOf(service.id());
    if (Sidecars.isSidecar(service)) {
      return unsettled("it is a sidecar, which moves only with its owner");
    }
    if (service.isUpdating() || !tasks.outdated().isEmpty()) {
      return unsettled("an update is in progress or paused");
    }
    if (!tasks.moves().isEmpty()) {
      return unsettled("its tasks are already being moved or restarted");
    }
    Map<NodeId, List<Task>> byNode = new HashMap<>();
    for (Slot slot : tasks.runnable().keys().stream().sorted(Comparator.reverseOrder()).toList()) {
      List<Task> wanted =
          snapshot.tasksIn(service.id(), slot).stream().filter(Task::isRunnable).toList();
      Task task = wanted.getLast();
      if (wanted.size() > 1 || task.state() != TaskState.RUNNING) {
        return unsettled("replica %s is not running".formatted(slot));
      }
      if (snapshot.nodes().find(task.node()).filter(Node::isReady).isEmpty()) {
        return unsettled(
            "replica %s is on %s, which is not Ready"
                .formatted(slot, snapshot.nodeName(task.node())));
      }
      byNode.computeIfAbsent(task.node(), key -> new ArrayList<>()).add(task);
    }
    return new ReplicaLayout(byNode, Optional.empty());
  }

  private static ReplicaLayout unsettled(String reason) {
    return new ReplicaLayout(Map.of(), Optional.of(reason));
  }

  List<Task> on(NodeId node) {
    return byNode.getOrDefault(node, List.of());
  }
}
