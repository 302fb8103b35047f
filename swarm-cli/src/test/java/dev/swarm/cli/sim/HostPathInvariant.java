package dev.swarm.cli.sim;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Placement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks that a project's writer is assigned only to a node that has its host path, unless the
 * operator has changed its constraints since it last ran.
 */
final class HostPathInvariant implements InvariantChecker.Invariant {
  static final String LEFT_PATH = "leaves its host path without new constraints";

  private record Writer(String service, String path) {}

  private final Simulation simulation;

  /** The nodes on which each writer has run since its constraints last excluded them. */
  private final Map<Writer, Set<NodeId>> homes = new LinkedHashMap<>();

  private final Map<String, List<String>> constraints = new HashMap<>();

  /** The nodes that a writer of each path was ever assigned to. */
  private final Map<String, Set<NodeId>> assigned = new HashMap<>();

  /** A restore adopts the tasks that a node still has, which assigns nothing. */
  private final Map<TaskId, NodeId> taskNodes = new HashMap<>();

  HostPathInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  void continueAfter(HostPathInvariant earlier) {
    assigned.putAll(earlier.assigned);
    taskNodes.putAll(earlier.taskNodes);
  }

  /** Returns the nodes that may have data in one of the task's paths. */
  Stream<NodeId> assignedNodes(Task task) {
    return SimHostPaths.written(task.template().spec())
        .flatMap(path ->
            assigned.entrySet().stream()
                .filter(entry -> SimHostPaths.overlap(path, entry.getKey())))
        .flatMap(entry -> entry.getValue().stream());
  }

  @Override
  public void check(Snapshot before, Snapshot after) {

    after.tasks().stream()
        .filter(Task::isDispatched)
        .forEach(task ->
            SimHostPaths.written(task.template().spec())
                .forEach(
                    path -> assigned.computeIfAbsent(path, _ -> new HashSet<>()).add(task.node())));
    for (Service service : after.services().values()) {
      if (service.spec().getAnnotations().containsLabels("swarm.compose.project")) {
        releaseIfExcluded(after, service);
        after.tasks().stream()
            .filter(task ->
                task.serviceId().equals(service.id()) && task.isRunnable() && task.occupiesNode())
            .forEach(task -> check(before, after, service, task));
      }
    }
  }

  private void releaseIfExcluded(Snapshot now, Service service) {
    Placement placement = service.spec().getTask().getPlacement();
    List<String> given = List.copyOf(placement.getConstraintsList());
    if (!given.equals(constraints.put(service.name(), given))) {
      homes
          .entrySet()
          .removeIf(home ->
              home.getKey().service().equals(service.name())
                  && !home.getValue().stream().allMatch(node -> meets(now, node, service)));
    }
  }

  private static boolean meets(Snapshot now, NodeId id, Service service) {
    return now.nodes()
        .find(id)
        .filter(node -> PlacementInvariant.meets(node, service.spec().getTask().getPlacement()))
        .isPresent();
  }

  private void check(Snapshot before, Snapshot after, Service service, Task task) {
    Optional<Task> old = before.tasks().find(task.id());
    boolean wasThere = task.node().equals(taskNodes.put(task.id(), task.node()));
    for (String path : SimHostPaths.written(task.template().spec()).toList()) {
      assigned.computeIfAbsent(path, _ -> new HashSet<>()).add(task.node());
      Writer writer = new Writer(service.name(), path);
      Set<NodeId> nodes = homes.getOrDefault(writer, Set.of());
      boolean restored =
          nodes.stream().noneMatch(home -> exists(after, home))
              && new SimHostPaths(simulation).hasData(task.node(), path);
      if (old.filter(Task::occupiesNode).isEmpty()
          && !wasThere
          && !nodes.isEmpty()
          && !nodes.contains(task.node())
          && !restored
          && !wasAccepted(path)) {
        simulation.reportViolation(
            "task %s of %s %s: %s is on %s"
                .formatted(task.id(), service.name(), LEFT_PATH, path, nodes));
      }
      if (task.attempt().hasRun() && meets(after, task.node(), service)) {
        homes.computeIfAbsent(writer, _ -> new TreeSet<>()).add(task.node());
      }
    }
  }

  /** A restore can bring back a node whose machine has since joined under another ID. */
  private boolean exists(Snapshot now, NodeId node) {
    return now.nodes().contains(node) && simulation.host(node).isPresent();
  }

  /** After a restore, the operator can let a path's tasks start without its data. */
  private boolean wasAccepted(String path) {
    return simulation
        .history()
        .operations()
        .anyMatch(
            one -> one.is("swarm volume resolve") && one.mentions(path) && one.mayHaveEffect());
  }
}
