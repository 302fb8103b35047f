package dev.swarm.core.report.maintenance;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.NodeMaintenance;
import docker.swarmkit.v1.NodeRole;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * Orders the nodes of a run: workers, then followers, then the leader. The order is computed again
 * for each node, because roles and the leader can change.
 */
final class MaintenanceQueue {
  private MaintenanceQueue() {}

  /** Returns the queued nodes that still exist, in order. */
  static List<Node> ordered(Snapshot state, List<String> ids, NodeId leader) {
    return ids.stream()
        .flatMap(id -> state.nodes().find(new NodeId(id)).stream())
        .sorted(
            Comparator.comparing((Node node) -> node.id().equals(leader))
                .thenComparing(node -> node.role() == NodeRole.MANAGER)
                .thenComparing(Node::name)
                .thenComparing(Node::id))
        .toList();
  }

  /** Makes the next node the current one, or completes the run. Drops removed nodes. */
  static MaintenanceRun next(
      MaintenanceRun.Builder run, Snapshot state, NodeId leader, Instant now) {
    List<Node> queue = ordered(state, run.getQueuedNodeIdsList(), leader);
    run.clearQueuedNodeIds();
    if (queue.isEmpty()) {
      return run.clearCurrent().setState(MaintenanceRun.State.COMPLETED).build();
    }
    queue.stream().skip(1).forEach(node -> run.addQueuedNodeIds(node.id().value()));
    return run.setCurrent(
            NodeMaintenance.newBuilder()
                .setNodeId(queue.getFirst().id().value())
                .setPhase(NodeMaintenance.Phase.CHECKING)
                .setSince(Durations.toWire(now)))
        .build();
  }
}
