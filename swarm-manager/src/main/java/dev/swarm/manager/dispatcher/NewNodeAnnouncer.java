package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Limits how often the nodes of a large network are sent updates that only add nodes. Every node is
 * on the ingress network, so one update per join would make the cost of a mass join quadratic. The
 * first join after a quiet period is announced immediately, and any other change to the network
 * includes the nodes that are still unannounced. Confined to the dispatcher's event loop.
 */
final class NewNodeAnnouncer {
  /** The pause after an announcement, for each node that received it. */
  static final Duration PAUSE_PER_NODE = Duration.ofMillis(2);

  /** Smaller networks announce every join immediately. */
  static final int PACED_NODES_MIN = 100;

  private final EventLoop events;
  private final Consumer<String> announce;
  private final Map<String, Pause> pausesByNetwork = new HashMap<>();

  private static final class Pause {
    private int nodes;
    private boolean announcementDue;
  }

  /**
   * @param announce sends the current state of the given network to all its nodes
   */
  NewNodeAnnouncer(EventLoop events, Consumer<String> announce) {
    this.events = events;
    this.announce = announce;
  }

  /**
   * Returns true if this announcer will announce the change later, and false if the caller must.
   */
  boolean defers(String network, NetworkState before, NetworkChange change) {
    int nodes = before.nodes().size();
    if (nodes < PACED_NODES_MIN || !onlyAddsNodes(before, change)) {
      return false;
    }
    Pause pause = pausesByNetwork.get(network);
    if (pause == null) {
      startPause(network, nodes);
      return false;
    }
    pause.nodes = nodes;
    pause.announcementDue = true;
    return true;
  }

  /**
   * Whether the change affects only new nodes: those whose data path address was unknown. A node's
   * first session sets that address.
   */
  private static boolean onlyAddsNodes(NetworkState before, NetworkChange change) {
    return change.shape().isEmpty()
        && change.endpoints().isEmpty()
        && change.services().isEmpty()
        && change.nodes().keySet().stream()
            .noneMatch(id -> before.nodes().find(id).filter(NetworkNode::isReachable).isPresent());
  }

  private void startPause(String network, int nodes) {
    Pause pause = new Pause();
    pausesByNetwork.put(network, pause);
    events.schedule(
        PAUSE_PER_NODE.multipliedBy(nodes),
        () -> {
          pausesByNetwork.remove(network);
          if (pause.announcementDue) {
            startPause(network, pause.nodes);
            announce.accept(network);
          }
        });
  }
}
