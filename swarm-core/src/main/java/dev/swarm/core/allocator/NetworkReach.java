package dev.swarm.core.allocator;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import java.util.List;

/**
 * Restricts the tasks of an overlay network to nodes that can reach each other. Native nodes learn
 * endpoints from the managers, and Docker Engine nodes only from gossip. A native node that does
 * not gossip therefore never shares a network with a Docker Engine node.
 */
public enum NetworkReach {
  /** No current node restricts the networks, so any node with overlay support may come first. */
  OPEN("the task's networks are not available on %d node%s"),
  /** Native nodes only, because a native node without gossip is on the networks. */
  AS_TOLD(
      "the task's networks are in use on 'swarm daemon' nodes that run without network gossip,"
          + " which %d Docker Engine node%s cannot reach"),
  /** Docker Engine nodes, and native nodes that gossip. */
  BY_GOSSIP(
      "the task's networks are in use on Docker Engine nodes, which %d 'swarm daemon' node%s"
          + " without network gossip cannot reach"),
  /**
   * No node, because the networks have both Docker Engine nodes and native nodes without gossip.
   */
  TORN(
      "the task's networks are in use on Docker Engine nodes and on 'swarm daemon' nodes without"
          + " network gossip, and %d node%s cannot reach both");

  private final String sentence;

  NetworkReach(String sentence) {
    this.sentence = sentence;
  }

  /**
   * Returns the current restriction. A Down or drained node with only standalone containers on a
   * network does not restrict it, because service tasks take priority.
   */
  static NetworkReach of(Snapshot snapshot, List<Network> networks) {
    boolean told = false;
    boolean gossip = false;
    for (Network network : networks) {
      for (NodeId holder : snapshot.addressesOf(network.id()).holders().keys()) {
        Node node = snapshot.nodes().get(holder);
        if (node == null || (isVacated(node) && !hasServiceTask(snapshot, holder, network.id()))) {
          continue;
        }
        told |= isAlone(node);
        gossip |= node.carriesOverlaysByGossip();
      }
    }
    if (told) {
      return gossip ? TORN : AS_TOLD;
    }
    return gossip ? BY_GOSSIP : OPEN;
  }

  /** Whether the node is a native node with overlay support but without gossip. */
  public static boolean isAlone(Node node) {
    return node.carriesOverlaysAsTold() && !node.tellsStock();
  }

  /** Whether a node restricts its networks in the same way before and after a change. */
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
        .anyMatch(
            task ->
                task != null
                    && !task.serviceId().isNone()
                    && task.bindsNetworks()
                    && task.networks().stream().anyMatch(at -> at.network().equals(network)));
  }

  /** Whether a task on the node can reach the other tasks on the networks. */
  boolean includes(Node node) {
    return switch (this) {
      case OPEN -> node.carriesOverlays();
      case AS_TOLD -> node.carriesOverlaysAsTold();
      case BY_GOSSIP -> node.carriesOverlays() && !isAlone(node);
      case TORN -> false;
    };
  }

  /** The pending reason, with %d for the number of excluded nodes and %s for a plural s. */
  public String sentence() {
    return sentence;
  }
}
