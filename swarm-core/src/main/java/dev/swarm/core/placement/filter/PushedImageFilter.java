package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.TaskPolicy;

/** Keeps the tasks of a pushed image off the nodes that cannot fetch it from the managers. */
final class PushedImageFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return needs.policy().plugins().contains(TaskPolicy.PUSHED_IMAGES);
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return node.runsSupportedDaemon();
  }

  @Override
  public String sentence() {
    return "pushed images are not supported on %d node%s (Docker Engine or an older Swarm version)";
  }
}
