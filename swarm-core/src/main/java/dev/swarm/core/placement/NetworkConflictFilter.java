package dev.swarm.core.placement;

import dev.swarm.core.model.Node;

/** Rejects nodes where a removed network, still in use, conflicts with the task's networks. */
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
