package dev.swarm.worker.agent.task;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import docker.swarmkit.v1.ReadinessGate;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Checks the ports of a task's readiness gate: its routed ports, and the published ports that the
 * old task serves. Many images publish a port on which nothing listens, such as a debugger's.
 */
record RequiredPorts(Task task, Probe probe) {
  /** Connects from the task's container. */
  @FunctionalInterface
  interface Probe {
    /** Returns the ports that accept connections on an address; empty if the node cannot tell. */
    CompletionStage<Optional<Set<Integer>>> accepted(List<Ipv4> addresses, Set<Integer> ports);
  }

  /** Returns a required port that accepts no connections; empty also if the node cannot probe. */
  CompletionStage<Optional<Integer>> firstClosed() {
    ReadinessGate gate = task.getReadinessGate();
    SortedSet<Integer> ports = new TreeSet<>(gate.getRoutedPortsList());
    ports.addAll(gate.getPublishedPortsMap().keySet());
    // Not loopback: a server that listens only there is unreachable for the proxy and the mesh.
    List<Ipv4> own =
        parse(task.getNetworksList().stream().flatMap(each -> each.getAddressesList().stream()));
    if (ports.isEmpty() || own.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return probe.accepted(own, ports).thenCompose(open -> firstRequiredBut(open.orElse(ports)));
  }

  private CompletionStage<Optional<Integer>> firstRequiredBut(Set<Integer> open) {
    ReadinessGate gate = task.getReadinessGate();
    Optional<Integer> routed =
        gate.getRoutedPortsList().stream().filter(port -> !open.contains(port)).findFirst();
    Map<Integer, Integer> closed = new TreeMap<>(gate.getPublishedPortsMap());
    closed.keySet().removeAll(open);
    if (routed.isPresent() || closed.isEmpty()) {
      return CompletableFuture.completedStage(routed);
    }
    return probe
        .accepted(parse(gate.getOldAddressesList().stream()), new TreeSet<>(closed.values()))
        .thenApply(served -> {
          closed.values().retainAll(served.orElse(Set.of()));
          return closed.keySet().stream().findFirst();
        });
  }

  private static List<Ipv4> parse(Stream<String> addresses) {
    return addresses
        .flatMap(address -> Ipv4Prefix.parse(address).stream())
        .map(Ipv4Prefix::address)
        .toList();
  }
}
