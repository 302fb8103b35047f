package dev.swarm.core.loop.adopt;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The swarm that an adoption check examines.
 *
 * @param state Docker's state, converted
 * @param self the node of the manager whose state was read
 * @param otherManagers the nodes of the other Raft members, by name
 */
record AdoptionScope(
    DockerState docker, AdoptionFacts facts, Snapshot state, Node self, List<Node> otherManagers) {
  private static final int NAMES_MAX = 10;

  static AdoptionScope of(DockerState docker, AdoptionFacts facts, Snapshot state, Node self) {
    return new AdoptionScope(
        docker,
        facts,
        state,
        self,
        docker.members().stream()
            .filter(member -> !member.nodeId().equals(docker.nodeId()))
            .flatMap(member -> state.nodes().find(new NodeId(member.nodeId())).stream())
            .sorted(Comparator.comparing(Node::name))
            .toList());
  }

  /** Returns all managers, this one last. */
  List<Node> managers() {
    return Stream.concat(otherManagers.stream(), Stream.of(self)).toList();
  }

  /** Whether the operator can still choose to adopt the swarm on a spare machine instead. */
  boolean offersSpareMachine() {
    return docker.members().size() > 1 || (facts.dockerRunning() && !localTasks().isEmpty());
  }

  boolean keepsLocalTasks() {
    return DockerImport.keepsTasks(docker, facts.hasEngine());
  }

  /** Returns the services, by name. */
  List<Service> services() {
    return state.services().stream().sorted(Comparator.comparing(Service::name)).toList();
  }

  /** Returns the service tasks that run, or are about to run, on this manager. */
  List<Task> localTasks() {
    return activeTasksOn(self).toList();
  }

  Stream<Task> activeTasksOn(Node node) {
    return state
        .tasksOnInOrder(node.id())
        .filter(task -> task.isRunnable() && task.occupiesNode())
        .filter(task -> state.services().contains(task.serviceId()));
  }

  /** Returns the argument that names {@code node} in a command. */
  String argument(Node node) {
    return ShellWords.node(state, node);
  }

  /** Lists the first distinct names in sorted order, and counts the rest. */
  static String list(Stream<String> names) {
    List<String> sorted = names.distinct().sorted().toList();
    return sorted.stream().limit(NAMES_MAX).collect(Collectors.joining(", "))
        + (sorted.size() > NAMES_MAX ? " and " + (sorted.size() - NAMES_MAX) + " more" : "");
  }
}
