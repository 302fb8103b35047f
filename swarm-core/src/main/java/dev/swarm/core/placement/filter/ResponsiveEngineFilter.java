package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.TaskPolicy;

/** Keeps container tasks off nodes whose container engine is unresponsive. */
final class ResponsiveEngineFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return needs.policy().runtime().equals(TaskPolicy.CONTAINER);
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return !node.lacksItsEngine();
  }

  @Override
  public String sentence() {
    return "container engine not responding on %d node%s";
  }
}
