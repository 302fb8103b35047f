package dev.swarm.core.allocator;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import java.util.List;

/**
 * Restricts the tasks on networks that span nodes to nodes from which they reach each other. Our
 * own nodes hear from the managers who is on a network, and stock engines from one another and from
 * those of ours that take part in their gossip. One of ours that cannot is alone with its kind: so
 * for as long as it is on a network, no stock engine is, and the other way round.
 */
public enum NetworkReach {
  /**
   * Nobody is there who could not be reached from everywhere: any node, but none that cannot reach
   * the others that are chosen.
   */
  OPEN("the task's networks are not available on %d node%s"),
  /** Our own nodes, some of which stock engines do not hear of. */
  AS_TOLD(
      "the task's networks are in use on 'swarm daemon' nodes that run without network gossip,"
          + " which %d Docker Engine node%s cannot reach"),
  /** Stock engines, and our own nodes that they hear of. */
  BY_GOSSIP(
      "the task's networks are in use on Docker Engine nodes, which %d 'swarm daemon' node%s"
          + " without network gossip cannot reach"),
  /** None: the networks, or the tasks on one, are on nodes of both kinds. */
  TORN(
      "the task's networks are in use on Docker Engine nodes and on 'swarm daemon' nodes without"
          + " network gossip, and %d node%s cannot reach both");

  private final String sentence;

  NetworkReach(String sentence) {
    this.sentence = sentence;
  }

  /**
   * As things are. Services' tasks come before the containers of a node's own user: of a node that
   * is down or drained those do not keep a network there.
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

  /** Whether it reaches its own kind alone, without being a stock engine. */
  public static boolean isAlone(Node node) {
    return node.carriesOverlaysAsTold() && !node.tellsStock();
  }

  /** Whether what is on a node restricts its networks as it did before the node changed. */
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

  /** Whether a task on the node reaches the others. */
  boolean includes(Node node) {
    return switch (this) {
      case OPEN -> node.carriesOverlays();
      case AS_TOLD -> node.carriesOverlaysAsTold();
      case BY_GOSSIP -> node.carriesOverlays() && !isAlone(node);
      case TORN -> false;
    };
  }

  /** What is told of nodes that do not, with %d for their number and %s for a plural s. */
  public String sentence() {
    return sentence;
  }
}
