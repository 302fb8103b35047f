package dev.swarm.core.network.view;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Table;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks the tasks whose serving endpoint became unhealthy, because their node is Down, has
 * rebooted or was converted. A service that has no other task keeps using these tasks, so that it
 * answers as soon as their node does. Not thread-safe.
 */
public final class SuspectedTasks {
  /** The suspected tasks, each with the number of the update that made it so. */
  private final Map<TaskId, Long> suspected = new HashMap<>();

  private NetworkView view;
  private long updates;
  private long expired;

  /** Starts from the state that the node saved before a restart. */
  public SuspectedTasks(NetworkView saved) {
    view = saved;
  }

  /** Takes the managers' state. If it adds suspects, returns the action that gives up on them. */
  public Optional<Runnable> update(NetworkView next) {
    long update = ++updates;
    next.networks()
        .forEach((id, state) -> {
          NetworkState before = view.networks().get(id);
          if (before != null && before.endpoints() != state.endpoints()) {
            state.endpoints().stream()
                .filter(SuspectedTasks::isUnhealthy)
                .map(NetworkEndpoint::task)
                .filter(task ->
                    before.endpoints().find(task).filter(NetworkEndpoint::serves).isPresent())
                .forEach(task -> suspected.put(task, update));
          }
        });
    view = next;
    suspected
        .keySet()
        .removeIf(task ->
            next.networks().values().stream()
                .flatMap(state -> state.endpoints().find(task).stream())
                .noneMatch(SuspectedTasks::isUnhealthy));
    return suspected.containsValue(update)
        ? Optional.of(() -> expired = Math.max(expired, update))
        : Optional.empty();
  }

  private static boolean isUnhealthy(NetworkEndpoint endpoint) {
    return !endpoint.healthy() && !endpoint.draining();
  }

  /**
   * Returns the state without the suspects that were given up, and with the needed ones serving.
   */
  public NetworkView adjusted() {
    if (suspected.isEmpty()) {
      return view;
    }
    SortedMap<String, NetworkState> next = new TreeMap<>(view.networks());
    next.replaceAll((key, state) -> adjusted(state));
    return new NetworkView(view.index(), next);
  }

  private NetworkState adjusted(NetworkState state) {
    if (suspected.keySet().stream().noneMatch(state.endpoints()::contains)) {
      return state;
    }
    Set<ServiceId> served = new HashSet<>();
    state.endpoints().stream()
        .filter(NetworkEndpoint::serves)
        .forEach(endpoint -> served.add(endpoint.service()));
    Table.Builder<TaskId, NetworkEndpoint> endpoints = state.endpoints().edit();
    suspected.forEach((task, update) -> {
      NetworkEndpoint endpoint = state.endpoints().get(task);
      if (update <= expired) {
        endpoints.remove(task);
      } else if (endpoint != null
          && (endpoint.service().isNone() || !served.contains(endpoint.service()))) {
        endpoints.put(task, endpoint.withHealth(true));
      }
    });
    return new NetworkState(state.shape(), endpoints.build(), state.services(), state.nodes());
  }
}
