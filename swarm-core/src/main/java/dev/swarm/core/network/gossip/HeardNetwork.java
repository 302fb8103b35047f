package dev.swarm.core.network.gossip;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.store.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges what gossip reports about one overlay network into the state that the managers sent.
 * Immutable.
 *
 * <p>While a manager is connected, gossip adds only details that Docker Engine nodes do not report
 * to managers, such as data path addresses and container names. Otherwise gossip also adds and
 * disables remote endpoints.
 */
public final class HeardNetwork {
  private final NodeId self;
  private final List<TableRow> rows;
  private final NetworkState gossiped;

  /**
   * Endpoints by address. On the ingress network, the Swarm daemon gossips all of a node's services
   * under one address.
   */
  private final Map<Ipv4, List<NetworkEndpoint>> byAddress;

  /**
   * Derives an overlay network's remote endpoints from other nodes' NetworkDB entries, given oldest
   * first.
   */
  public HeardNetwork(NetworkShape shape, NetworkNode self, List<TableRow> rows) {
    this.self = self.id();
    this.rows = rows;
    Table.Builder<NodeId, NetworkNode> alone = Table.<NodeId, NetworkNode>empty().edit();
    alone.put(self.id(), self);
    gossiped =
        OthersRows.in(
            new NetworkState(shape, Table.empty(), Table.empty(), alone.build()), self.id(), rows);
    byAddress =
        gossiped.endpoints().stream()
            .sorted(Comparator.comparing(NetworkEndpoint::task))
            .collect(Collectors.groupingBy(NetworkEndpoint::address));
  }

  /** Whether this object was built from exactly this list ({@code ==}), and so can be reused. */
  public boolean isOf(List<TableRow> others) {
    return rows == others;
  }

  /**
   * Returns the network state from the managers, {@code fromManagers}, plus what gossip reports
   * about Docker Engine nodes.
   */
  public NetworkState beside(NetworkState fromManagers) {
    Table.Builder<TaskId, NetworkEndpoint> endpoints = fromManagers.endpoints().edit();
    for (NetworkEndpoint endpoint : fromManagers.endpoints().values()) {
      if (fromManagers.nodes().find(endpoint.node()).filter(NetworkNode::stock).isPresent()) {
        at(endpoint.address())
            .filter(fromGossip -> fromGossip.service().equals(endpoint.service()))
            .findFirst()
            .map(fromGossip -> completed(endpoint, fromGossip))
            .filter(completed -> !completed.equals(endpoint))
            .ifPresent(completed -> endpoints.put(endpoint.task(), completed));
      }
    }
    return new NetworkState(
        fromManagers.shape(),
        endpoints.build(),
        fromManagers.services(),
        withDataPaths(fromManagers, this::hostOf));
  }

  /**
   * Returns the managers' network state, {@code fromManagers}, with the last known data path
   * addresses of Docker Engine nodes from {@code before}. Used until gossip has synced and supplies
   * them.
   */
  public static NetworkState unheard(NetworkState fromManagers, NetworkState before) {
    Table<NodeId, NetworkNode> nodes =
        withDataPaths(
            fromManagers,
            node ->
                before
                    .nodes()
                    .find(node.id())
                    .filter(NetworkNode::isReachable)
                    .map(NetworkNode::tunnelEndpoint));
    return nodes == fromManagers.nodes()
        ? fromManagers
        : new NetworkState(
            fromManagers.shape(), fromManagers.endpoints(), fromManagers.services(), nodes);
  }

  /**
   * Returns the overlay network's state while no manager is connected: the managers' last state,
   * with endpoints added or disabled as gossip reports.
   *
   * @param fromManagers the last state from the managers
   * @param known the gossip entries at that time; only newer entries add endpoints
   */
  public NetworkState instead(NetworkState fromManagers, Set<TableRow> known) {
    List<TaskId> gone =
        fromManagers.endpoints().stream()
            .filter(endpoint -> hasGone(fromManagers, endpoint))
            .map(NetworkEndpoint::task)
            .toList();
    List<TableRow> newEntries = rows.stream().filter(row -> !known.contains(row)).toList();
    return OthersRows.in(beside(fromManagers).withSilent(gone), self, newEntries);
  }

  private boolean hasGone(NetworkState fromManagers, NetworkEndpoint endpoint) {
    NetworkNode node = fromManagers.nodes().get(endpoint.node());
    if (node == null || node.id().equals(self)) {
      return false;
    }
    if (node.stock()) {
      return !serves(endpoint.address(), endpoint.service());
    }
    // A native node's containers outlive its daemon, so a missing entry counts only if the node
    // still gossips.
    return hostOf(node).isPresent()
        && !serves(
            fromManagers.shape().ingress() ? node.address().orElseThrow() : endpoint.address(),
            endpoint.service());
  }

  private boolean serves(Ipv4 address, ServiceId service) {
    return at(address)
        .anyMatch(fromGossip -> fromGossip.serves() && fromGossip.service().equals(service));
  }

  private Stream<NetworkEndpoint> at(Ipv4 address) {
    return byAddress.getOrDefault(address, List.of()).stream();
  }

  /** Returns the node's data path address, found in gossip by the node's overlay address. */
  private Optional<IpAddress> hostOf(NetworkNode node) {
    return node.address()
        .flatMap(own -> at(own).findFirst())
        .flatMap(fromGossip -> gossiped.nodes().find(fromGossip.node()))
        .map(NetworkNode::tunnelEndpoint);
  }

  private static Table<NodeId, NetworkNode> withDataPaths(
      NetworkState fromManagers, Function<NetworkNode, Optional<IpAddress>> better) {
    Table.Builder<NodeId, NetworkNode> nodes = fromManagers.nodes().edit();
    for (NetworkNode node : fromManagers.nodes().values()) {
      if (node.stock()) {
        better
            .apply(node)
            .filter(host -> !host.equals(node.tunnelEndpoint()))
            .ifPresent(host ->
                nodes.put(node.id(), new NetworkNode(node.id(), host, node.address(), true)));
      }
    }
    return nodes.build();
  }

  private static NetworkEndpoint completed(
      NetworkEndpoint fromManagers, NetworkEndpoint fromGossip) {
    boolean attached = fromManagers.service().isNone();
    return new NetworkEndpoint(
        fromManagers.task(),
        fromManagers.address(),
        fromGossip.given(),
        fromManagers.node(),
        fromManagers.service(),
        attached ? fromGossip.names() : fromManagers.names(),
        attached ? fromGossip.aliases() : fromManagers.aliases(),
        fromManagers.draining(),
        fromManagers.healthy());
  }
}
