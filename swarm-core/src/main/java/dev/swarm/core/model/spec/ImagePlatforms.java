package dev.swarm.core.model.spec;

import dev.swarm.core.base.constraint.Constraint;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;

/** Decides on which platforms a task's image can run. */
public final class ImagePlatforms {
  /** The architectures that nodes report if they can run a 32-bit ARM image. */
  private static final List<String> ARM = List.of("arm", "armv6l", "armv7l", "armv8l", "arm64");

  private ImagePlatforms() {}

  /** Returns the placement platforms for an image that was built for one platform. */
  public static List<Platform> of(Platform image) {
    return image.getArchitecture().equals("arm")
        ? ARM.stream().map(name -> image.toBuilder().setArchitecture(name).build()).toList()
        : List.of(image);
  }

  /** Whether a node has one of the platforms. An empty list or field matches any node. */
  public static boolean allow(List<Platform> platforms, Platform node) {
    return platforms.isEmpty() || platforms.stream().anyMatch(wanted -> matches(node, wanted));
  }

  /** Whether the tasks have a pushed image, and the node has reported another platform. */
  public static boolean pushedImageExcludes(TaskPolicy policy, Platform node) {
    return policy.plugins().contains(TaskPolicy.PUSHED_IMAGES)
        && !node.getArchitecture().isEmpty()
        && !allow(policy.platforms(), node);
  }

  /**
   * Adapts a policy with the service's current placement to a task. Platforms belong to an image,
   * so a task with an earlier image keeps its own.
   */
  public static TaskPolicy forTask(TaskPolicy policy, TaskSpec service, TaskSpec task) {
    if (task.getContainer().getImage().equals(service.getContainer().getImage())) {
      return policy;
    }
    return new TaskPolicy(
        policy.nanoCpus(),
        policy.memoryBytes(),
        policy.generic(),
        policy.constraints(),
        policy.spreadLabels(),
        task.getPlacement().getPlatformsList(),
        policy.maxReplicas(),
        policy.hostPorts(),
        policy.fixedPorts(),
        policy.plugins(),
        policy.runtime(),
        policy.restart(),
        policy.usesHostAddresses());
  }

  /** Returns a name such as {@code linux/arm64}. */
  public static String name(Platform platform) {
    return platform.getOs() + "/" + Constraint.architecture(platform.getArchitecture());
  }

  private static boolean matches(Platform actual, Platform wanted) {
    return (wanted.getOs().isEmpty() || wanted.getOs().equalsIgnoreCase(actual.getOs()))
        && (wanted.getArchitecture().isEmpty()
            || Constraint.architecture(wanted.getArchitecture())
                .equals(Constraint.architecture(actual.getArchitecture())));
  }
}
