package dev.swarm.core.network.view;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Table;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The configuration, endpoints, services and nodes of one overlay network. */
public record NetworkState(
    NetworkShape shape,
    Table<TaskId, NetworkEndpoint> endpoints,
    Table<ServiceId, NetworkService> services,
    Table<NodeId, NetworkNode> nodes) {

  /**
   * Returns the state of a network that has this configuration and no endpoints, services or nodes.
   */
  public static NetworkState of(NetworkShape shape) {
    return new NetworkState(shape, Table.empty(), Table.empty(), Table.empty());
  }

  /** The state after {@code change}. */
  public NetworkState apply(NetworkChange change) {
    return new NetworkState(
        change.shape().orElse(shape),
        edited(endpoints, change.endpoints()),
        edited(services, change.services()),
        edited(nodes, change.nodes()));
  }

  private static <K, V> Table<K, V> edited(Table<K, V> table, Map<K, Optional<V>> changes) {
    Table.Builder<K, V> edit = table.edit();
    changes.forEach((key, value) ->
        value.ifPresentOrElse(present -> edit.put(key, present), () -> drop(edit, key)));
    return edit.build();
  }

  private static <K> void drop(Table.Builder<K, ?> edit, K key) {
    if (edit.contains(key)) {
      edit.remove(key);
    }
  }

  /** Returns a copy in which these tasks are excluded from DNS and load balancing. */
  public NetworkState withSilent(Collection<TaskId> tasks) {
    SortedMap<TaskId, Optional<NetworkEndpoint>> unhealthy = new TreeMap<>();
    for (TaskId task : tasks) {
      endpoints
          .find(task)
          .filter(NetworkEndpoint::serves)
          .ifPresent(endpoint -> unhealthy.put(task, Optional.of(endpoint.withHealth(false))));
    }
    return unhealthy.isEmpty()
        ? this
        : new NetworkState(shape, edited(endpoints, unhealthy), services, nodes);
  }

  /**
   * Returns a copy that omits the nodes that run Docker Engine's swarm mode. Their tasks stay
   * listed but cannot be reached.
   */
  public NetworkState withoutStock() {
    SortedMap<NodeId, Optional<NetworkNode>> dockerEngineNodes = new TreeMap<>();
    nodes.stream()
        .filter(NetworkNode::stock)
        .forEach(node -> dockerEngineNodes.put(node.id(), Optional.empty()));
    return dockerEngineNodes.isEmpty()
        ? this
        : new NetworkState(shape, endpoints, services, edited(nodes, dockerEngineNodes));
  }

  /** Whether both states have equal content. */
  public boolean saysTheSameAs(NetworkState other) {
    return NetworkChange.between(this, other).isEmpty();
  }
}
