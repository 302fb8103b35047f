package dev.swarm.core.operation.proxy;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.network.allocator.AddressBook;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.network.view.EncryptionSupport;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Decides which backends' networks the proxy must stay out of. A task needs all its networks, so
 * one bad network would block the new routes and certificates of every domain.
 */
final class ProxyNetworks {
  private final Snapshot state;
  private final Set<String> joined;
  private final List<Node> wanted;
  private final List<Node> serving;
  private final List<Node> stuck;
  private final Map<String, Optional<String>> obstacles = new HashMap<>();

  /** {@code overdue} is the time before which a waiting task counts as stuck. */
  ProxyNetworks(Snapshot state, Instant overdue) {
    this.state = state;
    joined =
        ProxyCatalog.service(state).stream()
            .flatMap(service -> service.spec().getTask().getNetworksList().stream())
            .map(NetworkAttachmentConfig::getTarget)
            .collect(Collectors.toSet());
    List<Task> tasks =
        ProxyCatalog.tasks(state)
            .filter(task -> !task.state().isTerminal() && !StoppingTasks.isDraining(task))
            .toList();
    wanted = nodes(tasks.stream().filter(Task::isRunnable));
    serving = nodes(tasks.stream().filter(ProxyNetworks::runs));
    Stream<Task> starting =
        tasks.stream().filter(task -> !task.state().isBefore(TaskState.ASSIGNED) && !runs(task));
    boolean advances = !nodes(starting).isEmpty();
    Stream<Task> waiting =
        tasks.stream()
            .filter(task -> !advances && TaskReason.of(task) == TaskReason.Plain.NO_ADDRESS)
            .filter(task -> task.meta().createdAtMillis() < overdue.toEpochMilli());
    // The routing mesh covers a node without a task, but not a node with an old task.
    stuck =
        nodes(waiting).stream()
            .filter(node -> serving.isEmpty() || serving.contains(node))
            .toList();
  }

  private static boolean runs(Task task) {
    return task.isRunnable() && task.state() == TaskState.RUNNING;
  }

  private List<Node> nodes(Stream<Task> tasks) {
    return tasks
        .map(Task::node)
        .distinct()
        .flatMap(id -> state.nodes().find(id).stream())
        .filter(node -> node.isReady() && node.carriesOverlays())
        .toList();
  }

  /** Returns why the proxy cannot use the network. */
  Optional<String> obstacle(Network network) {
    return obstacles.computeIfAbsent(
        network.id(),
        id ->
            (joined.contains(id) ? reasonToLeave(network) : reasonNotToJoin(network))
                .map(why -> "the proxy cannot join network %s: %s".formatted(network.name(), why)));
  }

  private Optional<String> reasonToLeave(Network network) {
    boolean startsNowhere = serving.isEmpty() && refusals(wanted, network).count() == wanted.size();
    return refusals(startsNowhere ? wanted : List.of(), network)
        .findFirst()
        .or(() -> shortage(network, needs(stuck, network).max().orElse(0)));
  }

  /** The next rollout needs a spare address, so leaving a network never frees enough to return. */
  private Optional<String> reasonNotToJoin(Network network) {
    return refusals(serving.isEmpty() ? wanted : serving, network)
        .findFirst()
        .or(() -> shortage(network, needs(wanted, network).sum() + 1));
  }

  private Stream<String> refusals(List<Node> nodes, Network network) {
    return nodes.stream()
        .flatMap(node -> {
          String name = "node " + state.nodeName(node.id());
          if (network.isEncrypted() && !EncryptionSupport.includes(node)) {
            return Stream.of(name + " cannot encrypt traffic");
          }
          return TaskNetworks.reach(state, network, node)
              ? Stream.empty()
              : Stream.of(name + " cannot reach the network's other nodes");
        });
  }

  /** A node needs an address of its own besides its task's. */
  private static IntStream needs(List<Node> nodes, Network network) {
    return nodes.stream()
        .mapToInt(node ->
            node.networks().stream().anyMatch(own -> own.network().equals(network.id())) ? 1 : 2);
  }

  /** The addresses of draining tasks count as free, because {@link DrainLimits} reclaims them. */
  private Optional<String> shortage(Network network, int count) {
    if (count == 0) {
      return Optional.empty();
    }
    long reclaimable =
        ProxyCatalog.tasks(state)
            .filter(StoppingTasks::isDraining)
            .filter(task -> !state.down().contains(task.node()))
            .flatMap(task -> task.networks().stream())
            .filter(attachment -> attachment.network().equals(network.id()))
            .count();
    AddressBook addresses = new AddressBook(state);
    return LongStream.range(reclaimable, count).allMatch(i -> addresses.draw(network).isPresent())
        ? Optional.empty()
        : Optional.of("it has too few free addresses");
  }
}
