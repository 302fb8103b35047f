package dev.swarm.worker.network;

import dev.swarm.core.gossip.HeardNetwork;
import dev.swarm.core.gossip.TableRow;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.IpAddress;
import dev.swarm.core.network.NetworkNode;
import dev.swarm.core.network.NetworkState;
import dev.swarm.core.network.NetworkView;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.EventLoop;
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
  private final Map<String, HeardNetwork> heard = new HashMap<>();
  private Set<IpAddress> stock = Set.of();
  private Map<String, List<TableRow>> rows = Map.of();

  /**
   * The gossip entries known when the managers became unreachable; present only during the gossip
   * fallback.
   */
  private Optional<Set<TableRow>> alone = Optional.empty();

  private Optional<Cancellable> silence = Optional.empty();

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
    silence.ifPresent(Cancellable::cancel);
    silence = Optional.empty();
    alone = Optional.empty();
    Set<IpAddress> hosts =
        view.networks().values().stream()
            .flatMap(state -> state.nodes().stream())
            .filter(node -> node.stock() && node.isReachable())
            .map(NetworkNode::tunnelEndpoint)
            .collect(Collectors.toSet());
    if (hosts.isEmpty()) {
      rows = Map.of();
      heard.clear();
    }
    if (!hosts.equals(stock)) {
      stock = hosts;
      hearsay.overhearHosts(hosts, news -> loop.execute(() -> hear(news)));
    }
  }

  /** Starts a 5 s timer, after which endpoint changes come from gossip instead of the managers. */
  void onManagerLost() {
    if (silence.isEmpty() && !stock.isEmpty()) {
      Set<TableRow> known =
          rows.values().stream().flatMap(List::stream).collect(Collectors.toSet());
      silence =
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
    silence.ifPresent(Cancellable::cancel);
    stock = Set.of();
  }

  private void hear(Map<String, List<TableRow>> news) {
    if (!stock.isEmpty()) {
      rows = news;
      heard
          .entrySet()
          .removeIf(of -> !of.getValue().isOf(news.getOrDefault(of.getKey(), List.of())));
      changed.run();
    }
  }

  /**
   * Returns the managers' network state merged with gossip.
   *
   * @param told the managers' last state
   * @param before the previous result, possibly from before a restart
   */
  NetworkView merge(NetworkView told, NetworkView before) {
    if (stock.isEmpty()) {
      return told;
    }
    SortedMap<String, NetworkState> next = new TreeMap<>(told.networks());
    next.replaceAll((id, state) -> merge(state, before.networks().getOrDefault(id, state)));
    return new NetworkView(told.index(), next);
  }

  private NetworkState merge(NetworkState told, NetworkState before) {
    String id = told.shape().id();
    List<TableRow> others = rows.get(id);
    NetworkNode self = told.nodes().get(new NodeId(nodeId.get()));
    if (others == null || self == null) {
      return HeardNetwork.unheard(told, before);
    }
    HeardNetwork network =
        heard.computeIfAbsent(id, key -> new HeardNetwork(told.shape(), self, others));
    return alone.map(known -> network.instead(told, known)).orElseGet(() -> network.beside(told));
  }
}
