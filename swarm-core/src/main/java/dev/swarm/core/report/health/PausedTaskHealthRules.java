package dev.swarm.core.report.health;

import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reports each service with a paused container, whose task still counts as running. */
final class PausedTaskHealthRules {
  private PausedTaskHealthRules() {}

  static void check(List<NodeHealth> nodes, Snapshot state, ProblemList problems) {
    Map<String, SortedSet<String>> nodesByService = new TreeMap<>();
    for (NodeHealth node : nodes) {
      if (node.engineAway()) {
        continue; // its conditions date from before the outage
      }
      for (NodeCondition condition : node.conditions()) {
        if (condition.kind() == NodeCondition.Kind.TASK_PAUSED
            && hasTaskOf(state, node.id(), condition.detail())) {
          nodesByService
              .computeIfAbsent(condition.detail(), _ -> new TreeSet<>())
              .add(NodeNames.distinct(state, node.id()));
        }
      }
    }
    nodesByService.forEach((service, names) -> report(service, names, problems));
  }

  private static boolean hasTaskOf(Snapshot state, NodeId node, String service) {
    return state
        .tasksOnInOrder(node)
        .anyMatch(
            task -> task.occupiesNode() && task.template().service().getName().equals(service));
  }

  private static void report(String service, SortedSet<String> nodes, ProblemList problems) {
    problems.add(
        ProblemKind.TASK_PAUSED,
        service,
        "service %s has a paused container on node %s%s, which does no work and answers no requests"
            .formatted(
                service,
                nodes.getFirst(),
                nodes.size() > 1 ? " (and on %d more)".formatted(nodes.size() - 1) : ""),
        "on the node, find the container with 'docker ps --filter status=paused', and resume it"
            + " with 'docker unpause'");
  }
}
