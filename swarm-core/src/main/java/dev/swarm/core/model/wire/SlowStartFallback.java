package dev.swarm.core.model.wire;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.SlowStart;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.HealthConfig;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Expresses a {@link SlowStart} as a long start period, for Docker Engine nodes and older daemons.
 * The engine ends that period at the first successful check. Until then, such a node reports no
 * failed check.
 */
public final class SlowStartFallback {
  private static final Duration START_PERIOD = Duration.ofDays(365);

  private SlowStartFallback() {}

  /** Whether the node would otherwise stop a task that may start slowly. */
  public static boolean applies(Annotations service, TaskSpec task, Node node) {
    boolean knowsLabel =
        ClusterFeature.SLOW_START.isIn(node.description().getFeatureLevel())
            || (node.runsSupportedDaemon() && service.containsLabels(ProjectLabels.KEEP_UNHEALTHY));
    return !knowsLabel && task.hasContainer() && SlowStart.isAllowed(service, task);
  }

  /** Returns the task to send to {@code node}. */
  public static Task forNode(Task task, @Nullable Node node) {
    if (node == null || !applies(task.getServiceAnnotations(), task.getSpec(), node)) {
      return task;
    }
    Task.Builder adapted = task.toBuilder();
    // Without a test, the engine takes the image's, if the image has one.
    HealthConfig.Builder check =
        adapted.getSpecBuilder().getContainerBuilder().getHealthcheckBuilder();
    if (check.hasInterval() && !check.hasStartPeriod()) {
      check.setStartInterval(check.getInterval()); // the default would check only every 5 s
    }
    check.setStartPeriod(Durations.toWire(START_PERIOD));
    return adapted.build();
  }
}
