package dev.swarm.testkit;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.wording.JavaReports;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Describes a test cluster from its last committed state, so it works even if the loop is stuck.
 */
final class ClusterReport {
  private static final int TASKS_MAX = 20;

  private ClusterReport() {}

  static String of(Instant now, Snapshot state, List<TestNode> workers) {
    List<String> lines = new ArrayList<>(List.of("the test cluster at " + now + ":"));
    for (TestNode worker : workers) {
      String seen =
          state
              .nodes()
              .find(new NodeId(worker.id()))
              .map(node ->
                  lower(node.status().state()) + " and " + lower(node.spec().getAvailability()))
              .orElse("removed");
      lines.add("node %s: %s".formatted(worker, seen));
    }
    for (Service service :
        state.services().stream().sorted(Comparator.comparing(Service::name)).toList()) {
      lines.add("service " + service.name() + (service.isUpdating() ? " (updating)" : ""));
      state.tasks().stream()
          .filter(task -> task.serviceId().equals(service.id()))
          .sorted(Comparator.comparing(Task::since).reversed())
          .limit(TASKS_MAX)
          .forEach(task -> lines.add(describe(task, state)));
    }
    return String.join("\n  ", lines);
  }

  private static String describe(Task task, Snapshot state) {
    return "  task %s on %s: %s since %s, desired state %s%s"
        .formatted(
            task.id(),
            state.nodes().find(task.node()).map(Node::name).orElse("no node"),
            lower(task.state()),
            task.since(),
            lower(task.desired()),
            task.status().err().isEmpty()
                ? ""
                : ": " + JavaReports.ofTaskError(task.status().err()));
  }

  private static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
