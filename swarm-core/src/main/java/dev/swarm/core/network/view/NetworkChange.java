package dev.swarm.core.network.view;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Table;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The endpoints, services and nodes that changed on one overlay network, and its new configuration,
 * if any. Each map entry holds the new value, or is empty for a removal.
 */
public record NetworkChange(
    Optional<NetworkShape> shape,
    SortedMap<TaskId, Optional<NetworkEndpoint>> endpoints,
    SortedMap<ServiceId, Optional<NetworkService>> services,
    SortedMap<NodeId, Optional<NetworkNode>> nodes) {
  public static final NetworkChange NONE =
      new NetworkChange(Optional.empty(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

  public NetworkChange {
    endpoints = Collections.unmodifiableSortedMap(endpoints);
    services = Collections.unmodifiableSortedMap(services);
    nodes = Collections.unmodifiableSortedMap(nodes);
  }

  /** Returns the minimal change that turns {@code earlier} into {@code later}. */
  public static NetworkChange between(NetworkState earlier, NetworkState later) {
    return new NetworkChange(
        earlier.shape().equals(later.shape()) ? Optional.empty() : Optional.of(later.shape()),
        between(earlier.endpoints(), later.endpoints()),
        between(earlier.services(), later.services()),
        between(earlier.nodes(), later.nodes()));
  }

  private static <K extends Comparable<K>, V> SortedMap<K, Optional<V>> between(
      Table<K, V> earlier, Table<K, V> later) {
    SortedMap<K, Optional<V>> changed = new TreeMap<>();
    if (earlier == later) {
      return changed;
    }
    for (Map.Entry<K, V> entry : later.entries()) {
      if (!entry.getValue().equals(earlier.get(entry.getKey()))) {
        changed.put(entry.getKey(), Optional.of(entry.getValue()));
      }
    }
    for (K key : earlier.keys()) {
      if (!later.contains(key)) {
        changed.put(key, Optional.empty());
      }
    }
    return changed;
  }

  /** Merges this change with a later one. */
  public NetworkChange then(NetworkChange later) {
    return new NetworkChange(
        later.shape.or(() -> shape),
        merged(endpoints, later.endpoints),
        merged(services, later.services),
        merged(nodes, later.nodes));
  }

  private static <K, V> SortedMap<K, V> merged(SortedMap<K, V> first, SortedMap<K, V> second) {
    SortedMap<K, V> both = new TreeMap<>(first);
    both.putAll(second);
    return both;
  }

  public boolean isEmpty() {
    return shape.isEmpty() && size() == 0;
  }

  /** Returns the number of changed endpoints, services and nodes. */
  public int size() {
    return endpoints.size() + services.size() + nodes.size();
  }
}
