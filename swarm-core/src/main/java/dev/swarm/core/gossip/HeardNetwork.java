package dev.swarm.core.gossip;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.IpAddress;
import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.NetworkEndpoint;
import dev.swarm.core.network.NetworkNode;
import dev.swarm.core.network.NetworkShape;
import dev.swarm.core.network.NetworkState;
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
  private final NetworkState heard;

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
    heard =
        OthersRows.in(
            new NetworkState(shape, Table.empty(), Table.empty(), alone.build()), self.id(), rows);
    byAddress =
        heard.endpoints().stream()
            .sorted(Comparator.comparing(NetworkEndpoint::task))
            .collect(Collectors.groupingBy(NetworkEndpoint::address));
  }

  /** Whether this object was built from exactly this list ({@code ==}), and so can be reused. */
  public boolean isOf(List<TableRow> others) {
    return rows == others;
  }

  /**
   * Returns the network state from the managers, {@code told}, plus what gossip reports about
   * Docker Engine nodes.
   */
  public NetworkState beside(NetworkState told) {
    Table.Builder<TaskId, NetworkEndpoint> endpoints = told.endpoints().edit();
    for (NetworkEndpoint endpoint : told.endpoints().values()) {
      if (told.nodes().find(endpoint.node()).filter(NetworkNode::stock).isPresent()) {
        at(endpoint.address())
            .filter(said -> said.service().equals(endpoint.service()))
            .findFirst()
            .map(said -> completed(endpoint, said))
            .filter(completed -> !completed.equals(endpoint))
            .ifPresent(completed -> endpoints.put(endpoint.task(), completed));
      }
    }
    return new NetworkState(
        told.shape(), endpoints.build(), told.services(), withDataPaths(told, this::hostOf));
  }

  /**
   * Returns the managers' network state, {@code told}, with the last known data path addresses of
   * Docker Engine nodes from {@code before}. Used until gossip has synced and supplies them.
   */
  public static NetworkState unheard(NetworkState told, NetworkState before) {
    Table<NodeId, NetworkNode> nodes =
        withDataPaths(
            told,
            node ->
                before
                    .nodes()
                    .find(node.id())
                    .filter(NetworkNode::isReachable)
                    .map(NetworkNode::tunnelEndpoint));
    return nodes == told.nodes()
        ? told
        : new NetworkState(told.shape(), told.endpoints(), told.services(), nodes);
  }

  /**
   * Returns the overlay network's state while no manager is connected: the managers' last state,
   * with endpoints added or disabled as gossip reports.
   *
   * @param told the last state from the managers
   * @param known the gossip entries at that time; only newer entries add endpoints
   */
  public NetworkState instead(NetworkState told, Set<TableRow> known) {
    List<TaskId> gone =
        told.endpoints().stream()
            .filter(endpoint -> hasGone(told, endpoint))
            .map(NetworkEndpoint::task)
            .toList();
    List<TableRow> news = rows.stream().filter(row -> !known.contains(row)).toList();
    return OthersRows.in(beside(told).withSilent(gone), self, news);
  }

  private boolean hasGone(NetworkState told, NetworkEndpoint endpoint) {
    NetworkNode node = told.nodes().get(endpoint.node());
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
            told.shape().ingress() ? node.address().orElseThrow() : endpoint.address(),
            endpoint.service());
  }

  private boolean serves(Ipv4 address, ServiceId service) {
    return at(address).anyMatch(said -> said.serves() && said.service().equals(service));
  }

  private Stream<NetworkEndpoint> at(Ipv4 address) {
    return byAddress.getOrDefault(address, List.of()).stream();
  }

  /** Returns the node's data path address, found in gossip by the node's overlay address. */
  private Optional<IpAddress> hostOf(NetworkNode node) {
    return node.address()
        .flatMap(own -> at(own).findFirst())
        .flatMap(said -> heard.nodes().find(said.node()))
        .map(NetworkNode::tunnelEndpoint);
  }

  private static Table<NodeId, NetworkNode> withDataPaths(
      NetworkState told, Function<NetworkNode, Optional<IpAddress>> better) {
    Table.Builder<NodeId, NetworkNode> nodes = told.nodes().edit();
    for (NetworkNode node : told.nodes().values()) {
      if (node.stock()) {
        better
            .apply(node)
            .filter(host -> !host.equals(node.tunnelEndpoint()))
            .ifPresent(
                host ->
                    nodes.put(node.id(), new NetworkNode(node.id(), host, node.address(), true)));
      }
    }
    return nodes.build();
  }

  private static NetworkEndpoint completed(NetworkEndpoint told, NetworkEndpoint said) {
    boolean attached = told.service().isNone();
    return new NetworkEndpoint(
        told.task(),
        told.address(),
        said.given(),
        told.node(),
        told.service(),
        attached ? said.names() : told.names(),
        attached ? said.aliases() : told.aliases(),
        told.draining(),
        told.healthy());
  }
}
