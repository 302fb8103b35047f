package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;

/**
 * Passes nodes whose state is Ready and whose availability is Active. System services ignore
 * availability.
 */
final class ReadyFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return true;
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return node.isReady() && (node.isActive() || needs.system());
  }

  @Override
  public String sentence() {
    return "%d node%s not available for new tasks";
  }
}
