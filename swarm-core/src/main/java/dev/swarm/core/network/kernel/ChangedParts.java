package dev.swarm.core.network.kernel;

import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node's overlay networks before and after a change, without the endpoints and services that the
 * change cannot affect. Comparing the two yields the same {@code ip} and {@code nft} commands as
 * the full states, so one task change among thousands is cheap.
 */
public record ChangedParts(NetworkView before, NetworkView after) {

  /**
   * Strips the unaffected endpoints and services from both states. Strips nothing if a node-wide
   * setting, such as the MTU or data path address, changed.
   *
   * @param had the node's configuration before the change
   * @param has the node's configuration after the change
   */
  public static ChangedParts of(
      NetworkView before, NodeFacts had, NetworkView after, NodeFacts has) {
    if (!had.isOfSameNode(has)) {
      return new ChangedParts(before, after);
    }
    SortedMap<String, NetworkChange> changes = new TreeMap<>();
    before
        .networks()
        .forEach((id, old) -> {
          NetworkState state = after.networks().get(id);
          if (state != null) {
            changes.put(id, NetworkChange.between(old, state));
          }
        });
    Set<IpAddress> dataPaths = new HashSet<>();
    dataPaths(before, changes, dataPaths);
    dataPaths(after, changes, dataPaths);
    // The ingress namespace's rules depend on these tasks' endpoints on all networks.
    Set<TaskId> published =
        Stream.of(before, after)
            .flatMap(view -> ClientAliasRules.ingressEndpoints(view, has.node()))
            .map(NetworkEndpoint::task)
            .collect(Collectors.toSet());
    SortedMap<String, NetworkState> earlier = new TreeMap<>(before.networks());
    SortedMap<String, NetworkState> later = new TreeMap<>(after.networks());
    changes.forEach((id, change) -> {
      if (change.shape().isPresent() || change.nodes().containsKey(has.node())) {
        return; // these changes affect the whole network
      }
      NetworkState old = before.networks().get(id);
      NetworkState state = after.networks().get(id);
      if (old != null && state != null && !changesDockerEngineNode(change, old, state)) {
        ChangeImpactFilter changeImpactFilter =
            new ChangeImpactFilter(
                List.of(old, state), change, had.replugged(id, has), had.portsRetaken(has));
        NetworkState part = changeImpactFilter.in(old, dataPaths, published);
        earlier.put(id, part);
        later.put(id, old == state ? part : changeImpactFilter.in(state, dataPaths, published));
      }
    });
    return new ChangedParts(
        new NetworkView(before.index(), earlier), new NetworkView(after.index(), later));
  }

  /** Whether a Docker Engine node came or went, which can change the whole network's MTU. */
  private static boolean changesDockerEngineNode(
      NetworkChange change, NetworkState old, NetworkState state) {
    return change.nodes().keySet().stream()
        .flatMap(
            id -> Stream.concat(old.nodes().find(id).stream(), state.nodes().find(id).stream()))
        .anyMatch(NetworkNode::stock);
  }

  /**
   * Collects the data path addresses of added, removed or changed nodes. They matter on every
   * network, because all networks share one firewall list of VXLAN peers.
   */
  private static void dataPaths(
      NetworkView view, SortedMap<String, NetworkChange> changes, Set<IpAddress> into) {
    view.networks()
        .forEach((id, state) -> {
          NetworkChange change = changes.get(id);
          Collection<NetworkNode> nodes = state.nodes().values();
          if (change == null || !change.nodes().isEmpty()) {
            nodes.stream()
                .filter(node -> change == null || change.nodes().containsKey(node.id()))
                .forEach(node -> into.add(node.tunnelEndpoint()));
          }
        });
  }
}
