package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.TaskPolicy;

/**
 * A scheduler filter for nodes that support the task's runtime, such as containers. A node that
 * advertises no runtimes, like Docker Engine, runs only containers. A global service gets no task
 * on a node without the runtime.
 */
final class RuntimeFilter implements Filter.Selecting {
  @Override
  public boolean concerns(Needs needs) {
    return true;
  }

  @Override
  public boolean selects(Node node, TaskPolicy policy) {
    return node.supportsRuntime(policy.runtime());
  }

  @Override
  public String unmet(Node node, TaskPolicy policy) {
    return "runtime " + policy.runtime();
  }

  @Override
  public String sentence() {
    return "runtime not available on %d node%s";
  }
}
