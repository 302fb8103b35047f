package dev.swarm.core.operation.proxy;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.network.allocator.AddressBook;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ends draining proxy tasks that are too many, or hold something that is needed. A task that is
 * marked for removal has only its ordinary grace period left.
 */
final class DrainLimits {
  static final int PER_NODE_MAX = 8;

  /** A task without long connections exits within this time, and must not displace another. */
  static final Duration COUNTS_AFTER = Duration.ofSeconds(15);

  private static final Duration OUTAGE_MAX = Duration.ofSeconds(30);

  /**
   * The task that served most briefly probably has the fewest connections. Ending the oldest
   * instead would let a burst of deploys cut all connections that preceded it.
   */
  private static final Comparator<Task> LONGEST_SERVING_FIRST =
      Comparator.comparing(
              (Task task) -> Duration.between(task.runningSince(), task.meta().updatedAt()))
          .reversed();

  private final Snapshot state;
  private final Instant now;
  private final Map<String, Boolean> fullNetworks = new HashMap<>();

  private DrainLimits(Snapshot state, Instant now) {
    this.state = state;
    this.now = now;
  }

  static List<Change> enforce(Snapshot state, Instant now) {
    if (state.holdsStill()) {
      return List.of();
    }
    DrainLimits limits = new DrainLimits(state, now);
    Map<NodeId, List<Task>> byNode =
        ProxyCatalog.tasks(state)
            .filter(StoppingTasks::isDraining)
            .sorted(LONGEST_SERVING_FIRST)
            .collect(Collectors.groupingBy(Task::node, TreeMap::new, Collectors.toList()));
    return byNode.values().stream()
        .flatMap(limits::toEnd)
        .<Change>map(
            task -> Change.AdvanceTask.desire(task.id(), TaskState.REMOVE, task.attempt().cause()))
        .toList();
  }

  static boolean awaitsAddress(Task task) {
    return task.isUnscheduled() && TaskReason.of(task) == TaskReason.Plain.NO_ADDRESS;
  }

  private Stream<Task> toEnd(List<Task> ofNode) {
    List<Task> allowed = ofNode.stream().filter(StoppingTasks::mayKeepDraining).toList();
    Stream<Task> surplus =
        allowed.stream()
            .filter(task -> !task.meta().updatedAt().plus(COUNTS_AFTER).isAfter(now))
            .skip(PER_NODE_MAX);
    // One address may be enough, so a node's tasks end one at a time.
    Stream<Task> forAddress =
        allowed.size() < ofNode.size()
            ? Stream.empty()
            : allowed.reversed().stream().filter(this::isInFullNetwork).limit(1);
    return Stream.of(
            allowed.stream().filter(task -> blocksNode(task) || isLost(task)), surplus, forAddress)
        .flatMap(tasks -> tasks)
        .distinct();
  }

  /** Whether the node is being emptied, or the task and its replacement compete for host ports. */
  private boolean blocksNode(Task task) {
    return !task.template().policy().fixedPorts().isEmpty()
        || !ProxyCatalog.service(state).orElseThrow().template().policy().fixedPorts().isEmpty()
        || task.networks().isEmpty()
        || state.nodes().find(task.node()).filter(Node::isDrained).isPresent();
  }

  /** Ending the task makes the other nodes reset its connections, so that clients reconnect. */
  private boolean isLost(Task task) {
    return state
        .nodes()
        .find(task.node())
        .filter(node -> node.isDown() && node.status().since().plus(OUTAGE_MAX).isBefore(now))
        .isPresent();
  }

  private boolean isInFullNetwork(Task task) {
    return task.networks().stream()
        .flatMap(attachment -> state.networks().find(attachment.network()).stream())
        .anyMatch(network -> fullNetworks.computeIfAbsent(network.id(), id -> isFull(network)));
  }

  /** A new task may need a second address for its node. */
  private boolean isFull(Network network) {
    AddressBook addresses = new AddressBook(state);
    return Stream.generate(() -> addresses.draw(network)).limit(2).anyMatch(Optional::isEmpty);
  }
}
