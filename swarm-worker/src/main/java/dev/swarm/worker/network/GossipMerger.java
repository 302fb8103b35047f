package dev.swarm.worker.network;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.gossip.HeardNetwork;
import dev.swarm.core.network.gossip.TableRow;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Merges endpoints gossiped by Docker Engine nodes into the network state from the managers. This
 * class is for clusters whose managers run {@code swarm daemon} rather than Docker Engine. Used
 * only from the worker's event loop.
 */
final class GossipMerger {
  /**
   * The time without a manager before gossip alone supplies endpoint changes. Exceeds an election
   * plus gossip's delay.
   */
  static final Duration ALONE_AFTER = Duration.ofSeconds(5);

  private final Hearsay hearsay;
  private final EventLoop loop;
  private final Supplier<String> nodeId;
  private final Runnable changed;
  private final Map<String, HeardNetwork> gossiped = new HashMap<>();
  private Set<IpAddress> dockerEngineNodes = Set.of();
  private Map<String, List<TableRow>> rows = Map.of();

  /**
   * The gossip entries known when the managers became unreachable; present only during the gossip
   * fallback.
   */
  private Optional<Set<TableRow>> alone = Optional.empty();

  private Optional<Cancellable> timeout = Optional.empty();

  /** Calls {@code changed} whenever {@link #merge} may have a new result. */
  GossipMerger(Hearsay hearsay, EventLoop loop, Supplier<String> nodeId, Runnable changed) {
    this.hearsay = hearsay;
    this.loop = loop;
    this.nodeId = nodeId;
    this.changed = changed;
  }

  /**
   * Takes endpoint changes from the managers again instead of from gossip. Gossips with the Docker
   * Engine nodes in {@code view}.
   */
  void onManagerUpdate(NetworkView view) {
    timeout.ifPresent(Cancellable::cancel);
    timeout = Optional.empty();
    alone = Optional.empty();
    Set<IpAddress> hosts =
        view.networks().values().stream()
            .flatMap(state -> state.nodes().stream())
            .filter(node -> node.stock() && node.isReachable())
            .map(NetworkNode::tunnelEndpoint)
            .collect(Collectors.toSet());
    if (hosts.isEmpty()) {
      rows = Map.of();
      gossiped.clear();
    }
    if (!hosts.equals(dockerEngineNodes)) {
      dockerEngineNodes = hosts;
      hearsay.overhearHosts(hosts, entries -> loop.execute(() -> receive(entries)));
    }
  }

  /** Starts a 5 s timer, after which endpoint changes come from gossip instead of the managers. */
  void onManagerLost() {
    if (timeout.isEmpty() && !dockerEngineNodes.isEmpty()) {
      Set<TableRow> known =
          rows.values().stream().flatMap(List::stream).collect(Collectors.toSet());
      timeout =
          Optional.of(
              loop.schedule(
                  ALONE_AFTER,
                  () -> {
                    alone = Optional.of(known);
                    changed.run();
                  }));
    }
  }

  /** Ignores all further gossip, so that the node's networks stay as they are. */
  void close() {
    timeout.ifPresent(Cancellable::cancel);
    dockerEngineNodes = Set.of();
  }

  private void receive(Map<String, List<TableRow>> entries) {
    if (!dockerEngineNodes.isEmpty()) {
      rows = entries;
      gossiped
          .entrySet()
          .removeIf(of -> !of.getValue().isOf(entries.getOrDefault(of.getKey(), List.of())));
      changed.run();
    }
  }

  /**
   * Returns the managers' network state merged with gossip.
   *
   * @param fromManagers the managers' last state
   * @param before the previous result, possibly from before a restart
   */
  NetworkView merge(NetworkView fromManagers, NetworkView before) {
    if (dockerEngineNodes.isEmpty()) {
      return fromManagers;
    }
    SortedMap<String, NetworkState> next = new TreeMap<>(fromManagers.networks());
    next.replaceAll((id, state) -> merge(state, before.networks().getOrDefault(id, state)));
    return new NetworkView(fromManagers.index(), next);
  }

  private NetworkState merge(NetworkState fromManagers, NetworkState before) {
    String id = fromManagers.shape().id();
    List<TableRow> others = rows.get(id);
    NetworkNode self = fromManagers.nodes().get(new NodeId(nodeId.get()));
    if (others == null || self == null) {
      return HeardNetwork.unheard(fromManagers, before);
    }
    HeardNetwork network =
        gossiped.computeIfAbsent(id, key -> new HeardNetwork(fromManagers.shape(), self, others));
    return alone
        .map(known -> network.instead(fromManagers, known))
        .orElseGet(() -> network.beside(fromManagers));
  }
}
