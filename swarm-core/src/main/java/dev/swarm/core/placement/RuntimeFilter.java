package dev.swarm.core.placement;

import dev.swarm.core.model.Node;
import dev.swarm.core.spec.TaskPolicy;
import docker.swarmkit.v1.PluginDescription;

/**
 * Passes nodes that support the task's runtime. A Docker Engine node advertises no runtimes and
 * runs containers. A global service gets no task on other nodes, where it could never start.
 */
final class RuntimeFilter implements Filter.Selecting {
  @Override
  public boolean concerns(Needs needs) {
    return true;
  }

  /**
   * Whether the node supports the runtime. An engine outage is ignored here, so that the node keeps
   * its tasks.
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
    boolean says = false;
    for (PluginDescription plugin : node.description().getEngine().getPluginsList()) {
      if (plugin.getType().equals(Node.RUNTIME_PLUGIN)) {
        says = true;
        if (plugin.getName().equals(runtime)) {
          return true;
        }
      }
    }
    return !says && runtime.equals(TaskPolicy.CONTAINER);
  }

  @Override
  public String sentence() {
    return "runtime not available on %d node%s";
  }
}
