package dev.swarm.core.report.health;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.store.Snapshot;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The nodes whose stopped container engines keep a service's replicas from running.
 *
 * @param explainAll whether every missing replica waits for one of these nodes
 */
record AwaitedEngines(List<Node> nodes, boolean explainAll) {
  static final AwaitedEngines NONE = new AwaitedEngines(List.of(), false);

  static AwaitedEngines of(Snapshot state, Service service) {
    SortedSet<Node> nodes = new TreeSet<>(Comparator.comparing(Node::name).thenComparing(Node::id));
    boolean hasOtherCause = false;
    for (Slot slot : state.tasksOf(service.id()).slots().keys()) {
      ReplicaSlotHealth replica = new ReplicaSlotHealth(state, service, slot, state.at());
      if (!replica.isMissing()) {
        continue;
      }
      Node node = state.nodes().get(replica.lastNode());
      if (node != null && node.lacksItsEngine() && !node.isDown()) {
        nodes.add(node);
      } else {
        hasOtherCause = true;
      }
    }
    return new AwaitedEngines(List.copyOf(nodes), !nodes.isEmpty() && !hasOtherCause);
  }

  /** Counts the problems of the engines among the service's. The list must already have them. */
  void linkTo(String service, ProblemList problems) {
    for (Node node : nodes) {
      String name = problems.nameOf(node.id(), node.name());
      problems.findings().stream()
          .filter(finding -> finding.kind() == ProblemKind.ENGINE_DOWN)
          .filter(finding -> finding.name().equals(name))
          .forEach(finding -> finding.concernsService(service));
    }
  }

  String remedy() {
    return "start the container engine on node "
        + nodes.stream().map(Node::name).collect(Collectors.joining(", "));
  }
}
