package dev.swarm.cli.sim;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Resources;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that the CPU and memory reservations of tasks fit their node, and that no two tasks on a
 * node publish the same host port.
 */
final class NodeCapacityInvariant implements InvariantChecker.Invariant {
  private final Simulation simulation;

  NodeCapacityInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  private record NodePort(NodeId node, int port, PortConfig.Protocol protocol) {}

  @Override
  public void check(Snapshot before, Snapshot after) {
    Map<NodeId, long[]> reserved = new HashMap<>();
    Set<NodePort> ports = new HashSet<>();
    for (Task task : after.tasks().values()) {
      if (!reservesResources(task)) {
        continue;
      }
      Resources wants = task.template().spec().getResources().getReservations();
      long[] sum = reserved.computeIfAbsent(task.node(), node -> new long[2]);
      sum[0] += wants.getNanoCpus();
      sum[1] += wants.getMemoryBytes();
      for (PortConfig port : task.template().endpoint().getPortsList()) {
        if (isFixedHostPort(port)
            && !ports.add(new NodePort(task.node(), port.getPublishedPort(), port.getProtocol()))) {
          simulation.reportViolation(
              "port %d of node %s is given away twice"
                  .formatted(port.getPublishedPort(), task.node()));
        }
      }
    }
    reserved.forEach((id, sum) -> {
      Node node = after.nodes().get(id);
      Resources has = node == null ? Resources.getDefaultInstance() : resources(node);
      if (node != null && (sum[0] > has.getNanoCpus() || sum[1] > has.getMemoryBytes())) {
        simulation.reportViolation(
            "tasks reserve %d nanoCpus and %d bytes on node %s, which has %d and %d"
                .formatted(sum[0], sum[1], id, has.getNanoCpus(), has.getMemoryBytes()));
      }
    });
  }

  /** Returns whether this is a fixed host-mode port, which only one task per node can use. */
  static boolean isFixedHostPort(PortConfig port) {
    return port.getPublishedPort() != 0 && port.getPublishMode() == PortConfig.PublishMode.HOST;
  }

  static boolean reservesResources(Task task) {
    return !task.node().isNone() && task.state().number() >= 192 && task.state().number() <= 512;
  }

  private static Resources resources(Node node) {
    return node.description().getResources();
  }
}
