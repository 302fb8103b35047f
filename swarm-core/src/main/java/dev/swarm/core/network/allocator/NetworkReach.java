package dev.swarm.core.network.allocator;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import java.util.List;

/**
 * The kinds of node that may join an overlay network, given the nodes already on it. Docker Engine
 * learns endpoints only from gossip, so it cannot share a network with a Swarm daemon that has
 * gossip turned off.
 */
public enum NetworkReach {
  /** Any node with overlay support may join the networks. */
  OPEN("the task's networks are not available on %d node%s"),
  /** Only Swarm daemons may join the networks, because an attached node has gossip disabled. */
  AS_TOLD(
      "%d Docker Engine node%s cannot join the task's networks, because 'swarm"
          + " daemon' nodes with gossip disabled use those networks"),
  /** Only nodes that gossip may join, because a Docker Engine node is attached. */
  BY_GOSSIP(
      "%d 'swarm daemon' node%s with gossip disabled cannot join the task's networks,"
          + " because Docker Engine nodes use those networks"),
  /**
   * No node may join the networks: both Docker Engine nodes and nodes without gossip are attached.
   */
  TORN(
      "%d node%s cannot join the task's networks, because two incompatible kinds of"
          + " node use them: Docker Engine nodes and 'swarm daemon' nodes with gossip"
          + " disabled");

  private final String message;

  NetworkReach(String message) {
    this.message = message;
  }

  /**
   * Returns the kinds of node that can reach every node already on {@code networks}. Ignores Down
   * or drained nodes that have only standalone containers there.
   */
  static NetworkReach of(Snapshot snapshot, List<Network> networks) {
    boolean usedWithoutGossip = false;
    boolean gossip = false;
    for (Network network : networks) {
      usedWithoutGossip |= isUsedByAny(snapshot, network.id(), snapshot.withoutGossip());
      gossip |= isUsedByAny(snapshot, network.id(), snapshot.gossipOnly());
    }
    if (usedWithoutGossip) {
      return gossip ? TORN : AS_TOLD;
    }
    return gossip ? BY_GOSSIP : OPEN;
  }

  private static boolean isUsedByAny(
      Snapshot snapshot, String network, Table<NodeId, NodeId> nodes) {
    Table<NodeId, Integer> holders = snapshot.addressesOf(network).holders();
    for (NodeId id : nodes.size() < holders.size() ? nodes.keys() : holders.keys()) {
      Node node = nodes.contains(id) && holders.contains(id) ? snapshot.nodes().get(id) : null;
      if (node != null && (!isVacated(node) || hasServiceTask(snapshot, id, network))) {
        return true;
      }
    }
    return false;
  }

  /** Whether the node runs the Swarm daemon with overlay support but without gossip. */
  public static boolean isAlone(Node node) {
    return node.carriesOverlaysAsTold() && !node.tellsStock();
  }

  /**
   * Whether a node update has no effect on which nodes may share the node's overlay networks. What
   * matters is whether the node runs Docker Engine, gossips, or is Down or drained.
   */
  public static boolean bindAlike(Node before, Node after) {
    return isVacated(before) == isVacated(after)
        && isAlone(before) == isAlone(after)
        && before.carriesOverlaysByGossip() == after.carriesOverlaysByGossip();
  }

  private static boolean isVacated(Node node) {
    return node.isDown() || node.isDrained();
  }

  private static boolean hasServiceTask(Snapshot snapshot, NodeId node, String network) {
    return snapshot.tasksOn(node).tasks().keys().stream()
        .map(snapshot.tasks()::get)
        .anyMatch(task ->
            task != null
                && !task.serviceId().isNone()
                && task.bindsNetworks()
                && task.networks().stream().anyMatch(at -> at.network().equals(network)));
  }

  /** Whether {@code node} is of a kind that this value allows on an overlay network. */
  boolean includes(Node node) {
    return switch (this) {
      case OPEN -> node.carriesOverlays();
      case AS_TOLD -> node.carriesOverlaysAsTold();
      case BY_GOSSIP -> node.carriesOverlays() && !isAlone(node);
      case TORN -> false;
    };
  }

  /**
   * Returns the error format for a task that is pending because nodes cannot reach its networks: %d
   * is the number of such nodes, %s is "s" or empty.
   */
  public String sentence() {
    return message;
  }
}
