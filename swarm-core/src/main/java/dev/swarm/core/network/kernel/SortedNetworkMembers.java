package dev.swarm.core.network.kernel;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The endpoints, services and other nodes of a network, as seen from one node and in a stable
 * order.
 */
record SortedNetworkMembers(
    NetworkState state,
    NodeId self,
    List<NetworkEndpoint> endpoints,
    List<NetworkNode> others,
    List<NetworkService> services,
    Optional<Ipv4> own) {

  static SortedNetworkMembers of(NetworkState state, NodeId self) {
    List<NetworkEndpoint> endpoints = new ArrayList<>(state.endpoints().values());
    endpoints.sort(
        Comparator.comparing(NetworkEndpoint::address).thenComparing(NetworkEndpoint::task));
    List<NetworkNode> others = new ArrayList<>(state.nodes().values());
    others.removeIf(node -> node.id().equals(self));
    others.sort(Comparator.comparing(NetworkNode::id));
    Optional<Ipv4> own = state.nodes().find(self).flatMap(NetworkNode::address);
    List<NetworkService> services = new ArrayList<>(state.services().values());
    services.sort(Comparator.comparing(NetworkService::id));
    return new SortedNetworkMembers(state, self, endpoints, others, services, own);
  }

  boolean isHere(NetworkEndpoint endpoint) {
    return endpoint.node().equals(self);
  }

  Optional<NetworkNode> nodeOf(NetworkEndpoint endpoint) {
    return state.nodes().find(endpoint.node());
  }

  /** Returns each service's healthy, non-draining endpoints, sorted by address. */
  Map<ServiceId, List<NetworkEndpoint>> serving() {
    Map<ServiceId, List<NetworkEndpoint>> serving = new HashMap<>();
    for (NetworkEndpoint endpoint : endpoints) {
      if (endpoint.serves() && !endpoint.service().value().isEmpty()) {
        serving.computeIfAbsent(endpoint.service(), key -> new ArrayList<>()).add(endpoint);
      }
    }
    return serving;
  }
}
