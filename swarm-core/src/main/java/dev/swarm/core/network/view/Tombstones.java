package dev.swarm.core.network.view;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Table;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Remembers the overlay addresses of ended tasks as placeholder endpoints ({@linkplain
 * NetworkEndpoint#tombstone tombstones}), so that the kernel resets TCP connections to those
 * addresses.
 *
 * <p>The endpoint of a running task also disappears if its node stays Down, and may return after a
 * partition. A missing task therefore counts as ended only if it was shutting down, has been
 * replaced, was on a node that the managers have removed, or stays missing for two consecutive
 * periodic checks ({@link #age}). A tombstone lasts until its address is used again or newer
 * tombstones exceed the per-network limit. Not thread-safe.
 */
public final class Tombstones {
  /** The maximum number of tombstones per network; the oldest are dropped. */
  static final int PER_NETWORK_MAX = 256;

  private final Map<String, History> networks = new HashMap<>();

  /**
   * Restores the remembered addresses of ended tasks from {@code saved}, the last result of {@link
   * #addTo} before the daemon restarted.
   */
  public Tombstones(NetworkView saved) {
    saved.networks().forEach((id, state) -> networks.put(id, new History(state)));
  }

  /**
   * Returns {@code view} without the placeholder endpoints that {@link #addTo} added for ended
   * tasks.
   */
  public static NetworkView removedFrom(NetworkView view) {
    SortedMap<String, NetworkState> next = new TreeMap<>(view.networks());
    next.replaceAll((key, state) -> removedFrom(state));
    return next.equals(view.networks()) ? view : new NetworkView(view.index(), next);
  }

  private static NetworkState removedFrom(NetworkState state) {
    if (state.endpoints().stream().noneMatch(NetworkEndpoint::isTombstone)) {
      return state;
    }
    Table.Builder<TaskId, NetworkEndpoint> endpoints = state.endpoints().edit();
    state.endpoints().stream()
        .filter(NetworkEndpoint::isTombstone)
        .forEach(endpoint -> endpoints.remove(endpoint.task()));
    return new NetworkState(state.shape(), endpoints.build(), state.services(), state.nodes());
  }

  /**
   * Notes which tasks have disappeared since the last call, and returns {@code view} with a
   * placeholder endpoint for each ended task. Unchanged networks keep their instance.
   */
  public NetworkView addTo(NetworkView view) {
    networks.keySet().retainAll(view.networks().keySet());
    SortedMap<String, NetworkState> next = new TreeMap<>(view.networks());
    next.replaceAll(
        (id, state) -> networks.computeIfAbsent(id, key -> new History(state)).next(state));
    return new NetworkView(view.index(), next);
  }

  /**
   * Marks as ended each task whose network endpoint has been missing since before the previous
   * call. Returns whether any task was marked.
   */
  public boolean age() {
    boolean changed = false;
    for (History history : networks.values()) {
      changed |= history.age();
    }
    return changed;
  }

  private record Slot(ServiceId service, String name) {
    static Optional<Slot> of(NetworkEndpoint endpoint) {
      return endpoint.replica().map(name -> new Slot(endpoint.service(), name));
    }
  }

  private static final class History {
    private final SequencedMap<TaskId, NetworkEndpoint> ended = new LinkedHashMap<>();
    private final SortedMap<TaskId, NetworkEndpoint> missing = new TreeMap<>();
    private final Set<TaskId> missingLong = new HashSet<>();
    private NetworkState input;
    private NetworkState output;

    History(NetworkState saved) {
      saved.endpoints().stream().filter(NetworkEndpoint::isTombstone).forEach(this::end);
      input = removedFrom(saved);
      output = saved;
    }

    NetworkState next(NetworkState state) {
      if (state == input) {
        return output;
      }
      input.endpoints().stream()
          .filter(endpoint -> !state.endpoints().contains(endpoint.task()))
          .forEach(endpoint -> missing.put(endpoint.task(), endpoint));
      missing.values().stream()
          .filter(old -> isRemoved(old.node(), state))
          .toList()
          .forEach(this::end);
      input = state;
      if (!missing.isEmpty() || !ended.isEmpty()) {
        forgetReused();
        endReplaced();
      }
      return rebuild();
    }

    /**
     * Whether the managers have just taken a node off the network. They keep a Down node on it. A
     * peer that is known only from gossip has no address of its own, and vanishes in any partition.
     */
    private boolean isRemoved(NodeId node, NetworkState later) {
      return !later.nodes().contains(node)
          && input.nodes().find(node).flatMap(NetworkNode::address).isPresent();
    }

    private void forgetReused() {
      Set<Ipv4> used = new HashSet<>();
      input.endpoints().values().forEach(endpoint -> used.add(endpoint.address()));
      input.services().values().forEach(service -> service.virtualIp().ifPresent(used::add));
      input.nodes().values().forEach(node -> node.address().ifPresent(used::add));
      forget(missing, used);
      forget(ended, used);
      missingLong.retainAll(missing.keySet());
    }

    private void forget(Map<TaskId, NetworkEndpoint> absent, Set<Ipv4> used) {
      absent
          .values()
          .removeIf(old -> used.contains(old.address()) || input.endpoints().contains(old.task()));
    }

    private void endReplaced() {
      if (missing.isEmpty()) {
        return;
      }
      Set<ServiceId> services = new HashSet<>();
      missing.values().forEach(endpoint -> services.add(endpoint.service()));
      Set<Slot> filled = new HashSet<>();
      input.endpoints().stream()
          .filter(endpoint -> endpoint.serves() && services.contains(endpoint.service()))
          .forEach(endpoint -> Slot.of(endpoint).ifPresent(filled::add));
      missing.values().stream()
          .filter(old -> old.draining() || Slot.of(old).filter(filled::contains).isPresent())
          .toList()
          .forEach(this::end);
    }

    boolean age() {
      var overdue =
          missing.values().stream().filter(old -> missingLong.contains(old.task())).toList();
      overdue.forEach(this::end);
      missingLong.addAll(missing.keySet());
      if (!overdue.isEmpty()) {
        rebuild();
      }
      return !overdue.isEmpty();
    }

    private void end(NetworkEndpoint endpoint) {
      missing.remove(endpoint.task());
      missingLong.remove(endpoint.task());
      ended.put(endpoint.task(), endpoint.tombstone());
    }

    /**
     * Adds a placeholder endpoint for each ended task to the latest network state. Placeholders
     * over the per-network limit are dropped only after being returned once, so that each causes
     * its TCP reset.
     */
    private NetworkState rebuild() {
      while (ended.size() > PER_NETWORK_MAX && wasReturned(ended.firstEntry().getValue())) {
        ended.pollFirstEntry();
      }
      Table.Builder<TaskId, NetworkEndpoint> endpoints = input.endpoints().edit();
      ended.forEach(endpoints::put);
      output =
          ended.isEmpty()
              ? input
              : new NetworkState(input.shape(), endpoints.build(), input.services(), input.nodes());
      return output;
    }

    private boolean wasReturned(NetworkEndpoint tombstone) {
      return tombstone.equals(output.endpoints().get(tombstone.task()));
    }
  }
}
