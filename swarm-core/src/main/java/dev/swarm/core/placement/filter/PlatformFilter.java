package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.ImagePlatforms;
import dev.swarm.core.model.spec.TaskPolicy;

/**
 * Passes nodes whose OS and architecture match one of the platforms in the task's spec. A pushed
 * image has only one platform, so its global service skips the other nodes. With a registry's
 * image, those nodes get a pending task, as in Docker.
 */
final class PlatformFilter implements Filter.Selecting {
  @Override
  public boolean concerns(Needs needs) {
    return !needs.policy().platforms().isEmpty();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return ImagePlatforms.allow(needs.policy().platforms(), node.description().getPlatform());
  }

  @Override
  public boolean selects(Node node, TaskPolicy policy) {
    return !ImagePlatforms.pushedImageExcludes(policy, node.description().getPlatform());
  }

  @Override
  public String unmet(Node node, TaskPolicy policy) {
    return "image platform " + ImagePlatforms.name(policy.platforms().getFirst());
  }

  @Override
  public String sentence() {
    return "unsupported platform on %d node%s";
  }
}
