package dev.swarm.core.network.view;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Detects unreachable nodes from probes that one node sends over its overlay networks, and excludes
 * their tasks from DNS and load balancing. Used while no manager is available to report failed
 * nodes. Not thread-safe.
 */
public final class UnreachableNodes {
  /** A node is unreachable after this many consecutive unanswered probes. */
  public static final int MISSES = 3;

  private final Map<NodeId, Integer> misses = new HashMap<>();

  /**
   * A node to probe.
   *
   * @param network the ID of a network that both nodes are on
   * @param addresses on that network; the node is reachable if any of them answers
   */
  public record Target(NodeId node, String network, List<Ipv4> addresses) {
    public Target {
      addresses = List.copyOf(addresses);
    }
  }

  /**
   * Returns the nodes to probe for reachability: the other nodes that run a healthy service task on
   * an overlay network shared with {@code self}.
   */
  public static List<Target> targets(NetworkView view, NodeId self) {
    SortedMap<NodeId, Target> targets = new TreeMap<>();
    view.networks().values().stream()
        .filter(state -> state.nodes().find(self).flatMap(NetworkNode::address).isPresent())
        // Tasks on the ingress network accept only connections to their published ports.
        .sorted(Comparator.comparing(state -> state.shape().ingress()))
        .forEach(state -> addTargets(state, self, targets));
    return List.copyOf(targets.values());
  }

  private static void addTargets(NetworkState state, NodeId self, Map<NodeId, Target> into) {
    for (NetworkEndpoint endpoint : state.endpoints().values()) {
      NetworkNode node = state.nodes().get(endpoint.node());
      if (node == null || node.id().equals(self) || !isBackend(endpoint)) {
        continue;
      }
      if (!into.containsKey(node.id())) {
        List<Ipv4> addresses = new ArrayList<>(node.address().stream().toList());
        // Docker Engine's address belongs to a load balancer sandbox, which may not exist.
        if (node.stock() || addresses.isEmpty()) {
          addresses.add(endpoint.address());
        }
        into.put(node.id(), new Target(node.id(), state.shape().id(), addresses));
      }
    }
  }

  private static boolean isBackend(NetworkEndpoint endpoint) {
    return endpoint.serves() && !endpoint.service().isNone();
  }

  /**
   * Records a round of probes. A node that is not in {@code unanswered} counts as reachable again.
   *
   * @return whether the set of unreachable nodes changed
   */
  public boolean record(Set<NodeId> unanswered) {
    Set<NodeId> before = nodes();
    misses.keySet().retainAll(unanswered);
    unanswered.forEach(node -> misses.merge(node, 1, (count, _) -> Math.min(count + 1, MISSES)));
    return !before.equals(nodes());
  }

  /** Returns the unreachable nodes. */
  public Set<NodeId> nodes() {
    Set<NodeId> nodes = new HashSet<>(misses.keySet());
    nodes.removeIf(node -> misses.getOrDefault(node, 0) < MISSES);
    return nodes;
  }

  /**
   * Returns {@code view} with the service tasks on unreachable nodes marked unhealthy, unless that
   * would leave a service without a healthy task.
   */
  public NetworkView exclude(NetworkView view) {
    Set<NodeId> unreachable = nodes();
    if (unreachable.isEmpty()) {
      return view;
    }
    SortedMap<String, NetworkState> next = new TreeMap<>(view.networks());
    next.replaceAll((key, state) -> state.withSilent(excluded(state, unreachable)));
    return new NetworkView(view.index(), next);
  }

  private static List<TaskId> excluded(NetworkState state, Set<NodeId> unreachable) {
    List<NetworkEndpoint> backends =
        state.endpoints().stream().filter(UnreachableNodes::isBackend).toList();
    Set<ServiceId> served = new HashSet<>();
    backends.stream()
        .filter(backend -> !unreachable.contains(backend.node()))
        .forEach(backend -> served.add(backend.service()));
    return backends.stream()
        .filter(
            backend -> unreachable.contains(backend.node()) && served.contains(backend.service()))
        .map(NetworkEndpoint::task)
        .toList();
  }
}
