package dev.swarm.core.network.kernel;

import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes the network namespaces, devices, routes and nftables rules that a node needs for its
 * overlay networks. It caches the result for each network, so unchanged networks cost nothing;
 * results depend only on the arguments. Not thread-safe.
 */
public final class DesiredKernel {
  private record CachedNamespace(
      NetworkState from,
      NodeFacts facts,
      SortedMap<Ipv4, String> ports,
      ClientAliasRules aliases,
      Namespace namespace) {}

  private Map<String, CachedNamespace> remembered = new HashMap<>();

  public KernelState of(NetworkView view, NodeFacts facts) {
    SortedMap<String, Namespace> namespaces = new TreeMap<>();
    Map<String, CachedNamespace> made = new HashMap<>();
    NodeFacts common = facts.withPorts(Collections.emptySortedMap());
    view.networks()
        .forEach((id, state) -> {
          SortedMap<Ipv4, String> ports = facts.portsOn(id);
          ClientAliasRules aliases =
              state.shape().ingress()
                  ? ClientAliasRules.of(view, facts.node())
                  : ClientAliasRules.NONE;
          CachedNamespace now = remembered.get(id);
          if (now == null
              || now.from != state
              || !now.facts.equals(common)
              || !now.ports.equals(ports)
              || !now.aliases.equals(aliases)) {
            NetworkState reached = facts.tellsStock() ? state : state.withoutStock();
            now =
                new CachedNamespace(
                    state,
                    common,
                    ports,
                    aliases,
                    OverlayNamespaceBuilder.of(reached, facts, aliases));
          }
          made.put(id, now);
          namespaces.put(facts.namespaceOf(id), now.namespace());
        });
    remembered = made;
    HostNamespaceBuilder.of(view, facts).ifPresent(host -> namespaces.put(KernelState.HOST, host));
    return new KernelState(namespaces);
  }

  /**
   * Returns the commands that restore the daemon's nftables tables in the host's network namespace,
   * for example after a flush. Devices and routes are not checked.
   */
  public static List<KernelCommand> hostRuleRepairs(
      Namespace actual, NetworkView view, NodeFacts facts) {
    List<KernelCommand> commands = new ArrayList<>();
    Namespace desired = HostNamespaceBuilder.of(view, facts).orElse(Namespace.EMPTY);
    NftUpdatePlanner.between(KernelState.HOST, actual.tables(), desired.tables(), commands::add);
    return commands;
  }

  static Optional<NetworkState> ingress(NetworkView view) {
    return view.networks().values().stream().filter(state -> state.shape().ingress()).findFirst();
  }

  static SortedSet<IpAddress> dataPaths(NetworkView view) {
    TreeSet<IpAddress> addresses = new TreeSet<>(IpAddress::compare);
    view.networks()
        .values()
        .forEach(state ->
            state.nodes().values().stream()
                .filter(NetworkNode::isReachable)
                .forEach(node -> addresses.add(node.tunnelEndpoint())));
    return addresses;
  }
}
