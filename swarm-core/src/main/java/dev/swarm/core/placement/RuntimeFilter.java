package dev.swarm.core.placement;

import dev.swarm.core.model.Node;
import dev.swarm.core.spec.TaskPolicy;
import docker.swarmkit.v1.PluginDescription;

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

  /**
   * Whether the node supports the task's runtime. A node whose container engine is unresponsive
   * still counts as supporting containers, so that it keeps its tasks.
   */
  @Override
  public boolean selects(Node node, TaskPolicy policy) {
    String runtime = policy.runtime();
    return offers(node, runtime) || (runtime.equals(TaskPolicy.CONTAINER) && node.lacksItsEngine());
  }

  @Override
  public String unmet(Node node, TaskPolicy policy) {
    return "runtime " + policy.runtime();
  }

  private static boolean offers(Node node, String runtime) {
    boolean declaresRuntimes = false;
    for (PluginDescription plugin : node.description().getEngine().getPluginsList()) {
      if (plugin.getType().equals(Node.RUNTIME_PLUGIN)) {
        declaresRuntimes = true;
        if (plugin.getName().equals(runtime)) {
          return true;
        }
      }
    }
    return !declaresRuntimes && runtime.equals(TaskPolicy.CONTAINER);
  }

  @Override
  public String sentence() {
    return "runtime not available on %d node%s";
  }
}
