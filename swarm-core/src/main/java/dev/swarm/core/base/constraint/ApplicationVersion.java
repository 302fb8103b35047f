package dev.swarm.core.base.constraint;

import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.Placement;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;

/**
 * The version of the application that embeds a node, and the placement constraint that keeps tasks
 * away from older versions.
 */
public final class ApplicationVersion {
  /** The version of a node that reports none. */
  public static final long NONE = 0;

  public static final String KEY = "node.application.version";
  public static final String AT_LEAST = KEY + ">=";

  private static final String PLUGIN_TYPE = "ApplicationVersion";

  private ApplicationVersion() {}

  /** Returns the entry with which a node reports its version. */
  public static PluginDescription plugin(long version) {
    return PluginDescription.newBuilder()
        .setType(PLUGIN_TYPE)
        .setName(Long.toString(version))
        .build();
  }

  public static long of(NodeDescription node) {
    return in(node.getEngine().getPluginsList());
  }

  public static long in(List<PluginDescription> plugins) {
    for (PluginDescription plugin : plugins) {
      if (plugin.getType().equals(PLUGIN_TYPE)) {
        return parse(plugin.getName());
      }
    }
    return NONE;
  }

  /** Returns the lowest version that may run the task. */
  public static long requiredBy(TaskSpec task) {
    long required = NONE;
    for (String text : task.getPlacement().getConstraintsList()) {
      if (text.startsWith(AT_LEAST)) {
        required = Math.max(required, parse(text.substring(AT_LEAST.length())));
      }
    }
    return required;
  }

  /** Returns the spec with this lowest version instead of its own. */
  public static ServiceSpec require(ServiceSpec spec, long version) {
    if (requiredBy(spec.getTask()) == version) {
      return spec;
    }
    Placement.Builder placement = spec.getTask().getPlacement().toBuilder().clearConstraints();
    spec.getTask().getPlacement().getConstraintsList().stream()
        .filter(text -> !text.startsWith(AT_LEAST))
        .forEach(placement::addConstraints);
    if (version != NONE) {
      placement.addConstraints(AT_LEAST + version);
    }
    TaskSpec.Builder task = spec.getTask().toBuilder().setPlacement(placement);
    if (task.getPlacement().equals(Placement.getDefaultInstance())) {
      task.clearPlacement();
    }
    return spec.toBuilder().setTask(task).build();
  }

  /** Whether the specs differ in their lowest version, and in nothing else. */
  public static boolean isOnlyDifference(ServiceSpec one, ServiceSpec other) {
    return requiredBy(one.getTask()) != requiredBy(other.getTask())
        && require(one, NONE).equals(require(other, NONE));
  }

  /** Returns {@link #NONE} unless the text is a positive number. */
  static long parse(String text) {
    try {
      return Math.max(NONE, Long.parseLong(text));
    } catch (NumberFormatException e) {
      return NONE;
    }
  }
}
