package dev.swarm.core.operation.proxy;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Keeps the proxy off the nodes that cannot tell it a service's tasks, such as Docker Engine nodes,
 * while a route depends on that. The routing mesh passes their visitors to the other nodes.
 */
final class ProxyPlacement {
  /** Lists the constraints that the leader has added, to tell them from the operator's. */
  private static final String ADDED_LABEL = ProxyCatalog.LABEL + ".constraints";

  private ProxyPlacement() {}

  static void constrain(
      ServiceSpec.Builder spec, Snapshot state, SortedMap<String, List<Backend>> served) {
    List<String> constraints = new ArrayList<>(spec.getTask().getPlacement().getConstraintsList());
    List<String> before =
        List.of(spec.getAnnotations().getLabelsOrDefault(ADDED_LABEL, "").split(","));
    constraints.removeAll(before);
    List<String> added =
        excluded(state, served)
            .map(node -> "node.id!=" + node.id().value())
            .filter(constraint -> !constraints.contains(constraint))
            .sorted()
            .toList();
    if (added.isEmpty() && !spec.getAnnotations().containsLabels(ADDED_LABEL)) {
      return;
    }
    spec.getTaskBuilder()
        .getPlacementBuilder()
        .clearConstraints()
        .addAllConstraints(constraints)
        .addAllConstraints(added);
    spec.getAnnotationsBuilder().removeLabels(ADDED_LABEL);
    if (!added.isEmpty()) {
      spec.getAnnotationsBuilder().putLabels(ADDED_LABEL, String.join(",", added));
    }
  }

  private static Stream<Node> excluded(Snapshot state, SortedMap<String, List<Backend>> served) {
    boolean needed =
        served.values().stream().flatMap(List::stream).anyMatch(ProxyPlacement::selectsTasks);
    return needed && ProxyCatalog.tasks(state).anyMatch(task -> canServeAllNodes(state, task))
        ? state.nodes().stream().filter(ProxyPlacement::lacksBackendNames)
        : Stream.empty();
  }

  private static boolean selectsTasks(Backend backend) {
    return backend.options().sticky() || !backend.targets().isUniform();
  }

  /** The routing mesh does not forward host-mode ports. */
  private static boolean canServeAllNodes(Snapshot state, Task task) {
    return task.isRunnable()
        && task.state() == TaskState.RUNNING
        && task.template().policy().fixedPorts().isEmpty()
        && state
            .nodes()
            .find(task.node())
            .filter(node -> !node.isDown() && !lacksBackendNames(node))
            .filter(node -> node.spec().getAvailability() == NodeSpec.Availability.ACTIVE)
            .isPresent();
  }

  /** A node that has only just joined has not described itself yet. */
  private static boolean lacksBackendNames(Node node) {
    return !node.description().getHostname().isEmpty() && !node.runsSupportedDaemon();
  }
}
