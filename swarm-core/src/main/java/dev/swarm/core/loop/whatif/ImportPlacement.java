package dev.swarm.core.loop.whatif;

import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.VolumeRule.Home;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Needs;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.v1.StackPlan;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the node for the data that a client imports before a deploy. A task needs all its volumes
 * on one node, so the choice covers every service that shared volumes or sidecars connect,
 * including a job between runs, for which the simulation places no task.
 */
final class ImportPlacement {
  private final Snapshot before;
  private final Snapshot after;
  private final VolumeRule rule;

  /** {@code after} is the state in which the simulated deploy ends. */
  ImportPlacement(Snapshot before, Snapshot after) {
    this.before = before;
    this.after = after;
    rule = new VolumeRule(after);
  }

  /** Adds the node or the obstacle, if the volume has no data yet. */
  StackPlan.Volume addTo(StackPlan.Volume volume) {
    if (hasData(volume.getName())) {
      return volume;
    }
    List<Service> users = users(volume.getName()).toList();
    Map<String, Service> group = new TreeMap<>();
    users.forEach(user -> connect(user, group));
    List<Home> needed = users.stream().flatMap(this::existingData).distinct().toList();
    Set<NodeId> groupData =
        group.values().stream()
            .flatMap(this::existingData)
            .map(Home::node)
            .collect(Collectors.toSet());
    List<Task> placed = group.values().stream().flatMap(this::tasks).toList();
    // The ranking is the same for all volumes of the group, so they get the same node.
    Comparator<Node> bestFirst =
        Comparator.comparing((Node node) -> !groupData.contains(node.id()))
            .thenComparingLong(
                node -> group.values().stream().filter(one -> !suits(node, one)).count())
            .thenComparingLong(node -> -placed.stream().filter(one -> isOn(node, one)).count())
            .thenComparingInt(node -> after.tasksOn(node.id()).load().active())
            .thenComparing(Node::name);
    Optional<Node> chosen =
        after.nodes().stream()
            .filter(node -> needed.stream().allMatch(home -> home.node().equals(node.id())))
            .filter(node -> users.stream().allMatch(user -> suits(node, user)))
            .min(bestFirst);
    return chosen.isPresent()
        ? volume.toBuilder().setImportNode(chosen.get().name()).build()
        : volume.toBuilder().setImportObstacle(obstacle(users, needed)).build();
  }

  private boolean hasData(String volume) {
    return !Volumes.withData(before, volume).isEmpty();
  }

  private Stream<Service> users(String volume) {
    return Volumes.users(after, volume).stream().map(VolumeUsers.User::service);
  }

  private void connect(Service service, Map<String, Service> group) {
    if (group.putIfAbsent(service.name(), service) == null) {
      VolumeNames.local(service.template()).stream()
          .map(mount -> VolumeNames.of(mount, service.template(), new Slot.Replica(1), null))
          .filter(name -> Volumes.isSingle(after, name))
          .flatMap(this::users)
          .forEach(other -> connect(other, group));
      Sidecars.owner(after, service).ifPresent(owner -> connect(owner, group));
      Sidecars.of(after, service).forEach(sidecar -> connect(sidecar, group));
    }
  }

  /** Omits the volumes that only the simulated tasks have created. */
  private Stream<Home> existingData(Service service) {
    return rule.needed(service).stream()
        .limit(1)
        .flatMap(List::stream)
        .filter(home -> hasData(home.volume()));
  }

  private Stream<Task> tasks(Service service) {
    return after.tasksOf(service.id()).slots().keys().stream()
        .sorted()
        .flatMap(slot -> after.tasksIn(service.id(), slot).stream())
        .filter(task -> task.isRunnable() && !task.state().isTerminal());
  }

  private static boolean isOn(Node node, Task task) {
    return task.occupiesNode() && task.node().equals(node.id());
  }

  /** A service without tasks needs no capacity yet. */
  private boolean suits(Node node, Service service) {
    Needs needs = Needs.of(after, service, service.template().policy(), TaskNetworks.NONE);
    return new Filters(needs).admit(node)
        && (tasks(service).findAny().isEmpty()
            || tasks(service).anyMatch(task -> isOn(node, task))
            || Filters.couldTake(after, List.of(after.tasksOn(node.id())), service));
  }

  private String obstacle(List<Service> users, List<Home> needed) {
    return users.stream()
        .flatMap(this::tasks)
        .filter(Task::isUnscheduled)
        .map(task -> task.status().err())
        .filter(error -> !error.isEmpty())
        .findFirst()
        .orElseGet(() ->
            "no available node suits all services that mount the volume"
                + needed.stream()
                    .map(home ->
                        " and has volume %s, which is on node %s"
                            .formatted(home.volume(), after.nodeName(home.node())))
                    .collect(Collectors.joining(",")));
  }
}
