package dev.swarm.core.progress;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RegistryError;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.placement.filter.Filters;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Detects an image that no node can get, such as a misspelled one. */
final class MissingImage {
  private MissingImage() {}

  /**
   * Returns the last rejected task if every eligible node has rejected one for its image. Until
   * then, a node may still have the image or its own login.
   *
   * @param since the service's version before the awaited change
   */
  static Optional<Task> onAllNodes(ServiceObservation seen, long since) {
    List<Task> current = seen.tasks().stream().filter(seen.isCurrent()).toList();
    if (current.stream().anyMatch(MissingImage::hasImage)) {
      return Optional.empty();
    }
    List<Task> rejected =
        current.stream()
            .filter(task -> task.state() == TaskState.REJECTED)
            .filter(task -> ReplicaHistory.isAfter(task, since))
            .filter(task -> RegistryError.meansMissingImage(task.status().err()))
            .toList();
    Set<NodeId> tried = rejected.stream().map(Task::node).collect(Collectors.toSet());
    boolean allTried =
        seen.allNodes().stream()
            .filter(node -> node.isActive() && seen.isAvailable(node.id()))
            .filter(node -> Filters.select(node, seen.service().template().policy()))
            .allMatch(node -> tried.contains(node.id()));
    return allTried ? rejected.stream().max(ServiceObservation.BY_AGE) : Optional.empty();
  }

  private static boolean hasImage(Task task) {
    return !task.state().isBefore(TaskState.READY) && !task.state().isTerminal();
  }
}
