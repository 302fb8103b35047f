package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkStates;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Streams overlay network state (endpoints, services and nodes) to nodes, except those that run
 * Docker Engine. In each round of the {@link UpdatePacer}, a diff goes to every node on a changed
 * network, unless the {@link NewNodeAnnouncer} defers it. A node whose stream is not writable later
 * gets one combined diff. Confined to the dispatcher's event loop.
 */
final class NetworkStatePublisher {
  private final Map<NodeId, NodeUpdateStream> open = new HashMap<>();

  /** The open streams that lack a network update. */
  private final Set<NodeUpdateStream> behind = new LinkedHashSet<>();

  private final NetworkUpdateCache messages = new NetworkUpdateCache();
  private Optional<NetworkStates> states = Optional.empty();
  private final NewNodeAnnouncer newNodes;

  /**
   * @param requestRound schedules a call of {@link #committed}, even if the cluster state is
   *     unchanged
   */
  NetworkStatePublisher(EventLoop events, Runnable requestRound) {
    newNodes =
        new NewNodeAnnouncer(
            events,
            network -> {
              nodesOn(network).forEach(node -> outdated(network, node));
              requestRound.run();
            });
  }

  @Nullable NodeUpdateStream get(NodeId node) {
    return open.get(node);
  }

  int size() {
    return open.size();
  }

  void stopped(NodeUpdateStream feed) {
    open.remove(feed.node, feed);
    behind.remove(feed);
  }

  /** Returns the nodes attached to a network; empty if the network is unknown. */
  Collection<NodeId> nodesOn(String network) {
    return states
        .flatMap(now -> now.networks().find(network))
        .map(state -> state.nodes().keys())
        .orElse(List.of());
  }

  /** Sends a node the full state of its networks and subscribes it to changes. */
  void open(Snapshot snapshot, NodeUpdateStream feed) {
    NetworkStates now = states.orElseGet(() -> NetworkStates.of(snapshot));
    states = Optional.of(now);
    open.put(feed.node, feed);
    NetworkStates.partsOf(snapshot, feed.node).forEach(feed::outdated);
    sendOutdated(feed, now);
  }

  void clear() {
    open.clear();
    behind.clear();
    messages.clear();
    states = Optional.empty();
  }

  /**
   * Applies the commits that led to {@code snapshot} and updates the writable streams.
   *
   * @return the number of updated streams
   */
  int committed(Snapshot snapshot, List<Delta> deltas) {
    if (states.isEmpty() || open.isEmpty()) {
      clear();
      return 0;
    }
    NetworkStates before = states.get();
    NetworkStates.Step step = before.after(snapshot, deltas);
    states = Optional.of(step.states());
    step.changes().forEach((network, change) -> changed(network, before, step.states(), change));
    for (String network : step.replaced()) {
      messages.replaced(network);
      before.networks().find(network).ifPresent(gone -> outdated(network, gone));
      step.states().networks().find(network).ifPresent(come -> outdated(network, come));
    }
    int updated = 0;
    for (NodeUpdateStream feed : List.copyOf(behind)) {
      if (feed.isReady()) {
        sendOutdated(feed, step.states());
        updated++;
      }
    }
    return updated;
  }

  private void changed(
      String network, NetworkStates before, NetworkStates after, NetworkChange change) {
    NetworkState from = before.networks().find(network).orElseThrow();
    NetworkState to = after.networks().find(network).orElseThrow();
    messages.changed(network, from, to, change);
    if (!newNodes.defers(network, from, change)) {
      outdated(network, to);
    }
    change.nodes().keySet().forEach(node -> outdated(network, node));
  }

  private void outdated(String network, NetworkState state) {
    state.nodes().keys().forEach(node -> outdated(network, node));
  }

  private void outdated(String network, NodeId node) {
    NodeUpdateStream feed = get(node);
    if (feed != null) {
      feed.outdated(network);
      behind.add(feed);
    }
  }

  /**
   * Sends a node the overlay network changes that it has not been sent yet, queuing them if its
   * stream is not writable.
   */
  void upToDate(NodeUpdateStream feed) {
    if (feed.isOutdated()) {
      states.ifPresent(now -> sendOutdated(feed, now));
    }
  }

  void resume(NodeUpdateStream feed) {
    if (feed.drain()) {
      upToDate(feed);
    }
  }

  private void sendOutdated(NodeUpdateStream feed, NetworkStates states) {
    SortedMap<String, NetworkState> now = new TreeMap<>();
    for (String network : feed.outdated()) {
      states
          .networks()
          .find(network)
          .filter(state -> state.nodes().contains(feed.node))
          .ifPresent(state -> now.put(network, state));
    }
    behind.remove(feed);
    feed.sendNetworks(
        states.index(),
        now,
        messages.of(states.index(), feed.outdated(), feed.sentNetworks(), now, feed.readsPacked));
  }
}
