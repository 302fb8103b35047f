package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;

/**
 * A scheduler filter that rejects a node while it still uses a removed network that conflicts with
 * a network of the new task. Networks conflict if their subnets overlap or they share a VXLAN ID.
 * On Docker Engine nodes, equal names also conflict.
 */
final class NetworkConflictFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return !needs.networks().isEmpty();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return !needs.networks().isHeldBack(node);
  }

  @Override
  public String sentence() {
    return "the task's network conflicts with a removed network, whose tasks are still"
        + " stopping on %d node%s";
  }
}
