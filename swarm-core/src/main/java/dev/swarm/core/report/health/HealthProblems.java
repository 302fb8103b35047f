package dev.swarm.core.report.health;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lists a cluster's problems in a form that can be compared over time. Unlike the messages of a
 * health report, the descriptions contain no times, and a missing replica counts immediately.
 */
public final class HealthProblems {
  private HealthProblems() {}

  /** Returns each problem's description with the number of affected tasks, or 1. */
  public static SortedMap<String, Integer> of(Snapshot state, HealthFacts facts) {
    SortedMap<String, Integer> problems = new TreeMap<>();
    List<String> single = new ArrayList<>();
    for (ManagerHealth manager : facts.managers()) {
      if (!manager.serves()) {
        single.add("manager " + manager.name() + " does not serve requests");
      }
    }
    facts.nodes().forEach(node -> addNode(node, single));
    facts.setAside().forEach(what -> single.add(what + " is quarantined"));
    for (ServiceHealth service : facts.services()) {
      if (service.isUpdatePaused()) {
        single.add("the update of service " + service.name() + " is paused");
      }
      if (service.isCrashLooping()) {
        problems.put("service " + service.name() + " is crash-looping", service.crashLooping());
      }
    }
    single.forEach(problem -> problems.merge(problem, 1, Integer::sum));
    missingReplicas(state, facts)
        .forEach((name, count) -> problems.put("service " + name + " lacks running tasks", count));
    return problems;
  }

  /** Returns the problems that are new or affect more tasks than before. */
  public static List<String> worse(Map<String, Integer> before, SortedMap<String, Integer> now) {
    return now.entrySet().stream()
        .filter(problem -> problem.getValue() > before.getOrDefault(problem.getKey(), 0))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static void addNode(NodeHealth node, List<String> problems) {
    String who = "node " + node.name();
    if (node.state() != Node.State.READY && !node.drained()) {
      problems.add(who + " is not ready");
    }
    if (node.engineAway()) {
      problems.add("the container engine of " + who + " does not respond");
    }
    node.conditions()
        .forEach(condition ->
            problems.add(
                who
                    + " reports the condition "
                    + condition.kind().name().toLowerCase(Locale.ROOT).replace('_', '-')));
  }

  private static Map<String, Integer> missingReplicas(Snapshot state, HealthFacts facts) {
    Map<String, Integer> missing = new HashMap<>();
    for (Service service : state.services().values()) {
      if (service.mode().isJob()) {
        continue;
      }
      for (Slot slot : state.tasksOf(service.id()).slots().keys()) {
        if (new ReplicaSlotHealth(state, service, slot, facts.at()).isMissing()) {
          missing.merge(service.name(), 1, Integer::sum);
        }
      }
    }
    return missing;
  }
}
