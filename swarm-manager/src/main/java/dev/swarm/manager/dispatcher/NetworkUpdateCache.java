package dev.swarm.manager.dispatcher;

import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.ViewChange;
import dev.swarm.manager.dispatcher.NetworkTransition.Messages;
import dev.swarm.v1.NetworkUpdate;
import dev.swarm.v1.NodeUpdate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds and caches the protobuf messages for overlay network changes, so that nodes that need the
 * same diff share them. Confined to the dispatcher's event loop.
 */
final class NetworkUpdateCache {
  /** Packed messages depend on the networks before them, and all nodes have the ingress network. */
  private static final Comparator<NetworkTransition> INGRESS_FIRST =
      Comparator.comparing(step -> step.to == null || !step.to.shape().ingress());

  private final Map<String, List<NetworkTransition>> remembered = new HashMap<>();
  private final Map<String, NetworkHistory> histories = new HashMap<>();

  /** The messages with each network's whole state, which are kept while that state is recent. */
  private final Map<String, NetworkTransition> wholeStates = new HashMap<>();

  /** Replaces the network's cached messages with those for its latest change. */
  void changed(String network, NetworkState from, NetworkState to, NetworkChange change) {
    NetworkTransition latest =
        new NetworkTransition(network, from, to, new ViewChange.Changed(change));
    remembered.put(network, new ArrayList<>(List.of(latest)));
    NetworkHistory history = histories.computeIfAbsent(network, key -> new NetworkHistory());
    history.add(from, to, change);
    wholeStates.computeIfPresent(
        network, (key, whole) -> whole.to != null && history.contains(whole.to) ? whole : null);
  }

  void clear() {
    remembered.clear();
    histories.clear();
    wholeStates.clear();
  }

  /** Drops the cached messages of a network that was created or removed. */
  void replaced(String network) {
    remembered.remove(network);
    histories.remove(network);
    wholeStates.remove(network);
  }

  /**
   * Returns the messages that update a node's overlay networks. If nothing changed, returns one
   * empty update that carries {@code index}.
   *
   * @param lastSent the states last sent to the node
   * @param now the current states of only the networks that the node is attached to
   * @param packed whether the node can read packed endpoints
   */
  List<NodeUpdate> of(
      long index,
      Set<String> networks,
      Map<String, NetworkState> lastSent,
      Map<String, NetworkState> now,
      boolean packed) {
    List<NetworkTransition> steps = transitions(networks, lastSent, now);
    if (steps.isEmpty()) {
      return List.of(
          Messages.wrap(NetworkUpdate.newBuilder().setIndex(index).setEnd(true).build()));
    }
    List<NodeUpdate> update = new ArrayList<>();
    Map<String, NetworkState> reached = new LinkedHashMap<>();
    for (NetworkTransition step : steps) {
      Messages messages = packed ? step.packed(reached.values()) : step.plain();
      if (step == steps.getLast()) {
        messages.end(update, index);
      } else {
        messages.addTo(update);
      }
      if (step.to != null) {
        reached.put(step.network, step.to);
      }
    }
    return update;
  }

  /**
   * A node reads a recent state and the changes since then as one whole state. These changes come
   * last, so that one cached whole state can be the base of another.
   */
  private List<NetworkTransition> transitions(
      Set<String> networks, Map<String, NetworkState> lastSent, Map<String, NetworkState> now) {
    List<NetworkTransition> steps = new ArrayList<>();
    List<NetworkTransition> afterWholeStates = new ArrayList<>();
    for (String network : networks) {
      NetworkState from = lastSent.get(network);
      NetworkState to = now.get(network);
      if (from == null && to != null) {
        NetworkTransition whole =
            wholeStates.computeIfAbsent(
                network, key -> new NetworkTransition(network, null, to, new ViewChange.Whole(to)));
        steps.add(whole);
        if (whole.to != to) {
          afterWholeStates.add(transition(network, whole.to, to));
        }
      } else if (from != to) {
        steps.add(transition(network, from, to));
      }
    }
    steps.sort(INGRESS_FIRST);
    afterWholeStates.sort(INGRESS_FIRST);
    steps.addAll(afterWholeStates);
    return steps;
  }

  private NetworkTransition transition(
      String network, @Nullable NetworkState from, @Nullable NetworkState to) {
    List<NetworkTransition> known = remembered.computeIfAbsent(network, key -> new ArrayList<>());
    for (NetworkTransition step : known) {
      if (step.from == from && step.to == to) {
        return step;
      }
    }
    known.add(new NetworkTransition(network, from, to, news(network, from, to)));
    return known.getLast();
  }

  private ViewChange.News news(
      String network, @Nullable NetworkState from, @Nullable NetworkState to) {
    if (from == null || to == null) {
      return new ViewChange.Gone();
    }
    return new ViewChange.Changed(
        Optional.ofNullable(histories.get(network))
            .flatMap(history -> history.between(from, to))
            .orElseGet(() -> NetworkChange.between(from, to)));
  }
}
