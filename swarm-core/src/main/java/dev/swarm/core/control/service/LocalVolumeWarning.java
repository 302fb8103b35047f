package dev.swarm.core.control.service;

import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.TaskPolicy;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Warns about a one-replica service that could be rescheduled away from its node-local volume. */
public final class LocalVolumeWarning {
  private LocalVolumeWarning() {}

  /**
   * Returns a warning if the service's only replica could move to another node and leave its local
   * data behind. The spec must be valid.
   *
   * @param nodes the cluster's nodes; only called if the result depends on them
   * @param swarmDefault the swarm's {@code --reschedule-after} value; likewise
   */
  public static Optional<String> of(
      ServiceSpec spec, Supplier<List<Node>> nodes, Supplier<RescheduleDelay> swarmDefault) {
    if (Storage.of(spec.getTask()) != Storage.LOCAL
        // 'compose up' explains anonymous volumes itself.
        || spec.getTask().getContainer().getMountsList().stream()
            .filter(Storage::isLocal)
            .allMatch(ProjectLabels::isAnonymous)
        || !ServiceMode.parse(spec).equals(new ServiceMode.Replicated(1))
        || RescheduleDelay.of(spec.getAnnotations(), Storage.LOCAL, swarmDefault.get())
            .equals(RescheduleDelay.NEVER)
        || isPinned(TaskPolicy.parse(spec.getTask(), Endpoint.getDefaultInstance()), nodes)) {
      return Optional.empty();
    }
    return Optional.of(
        ("service %s has one replica and writes node-local %s. If its node stays down, the task"
                + " starts on another node without that data. To wait for the node,"
                + " set --reschedule-after never (in a Compose"
                + " file, the deploy label %s=never).")
            .formatted(
                spec.getAnnotations().getName(),
                Storage.describeLocal(spec.getTask()),
                RescheduleDelay.LABEL));
  }

  private static boolean isPinned(TaskPolicy policy, Supplier<List<Node>> nodes) {
    List<Constraint> constraints = policy.constraints();
    return !constraints.isEmpty()
        && nodes.get().stream()
                .filter(node -> constraints.stream().allMatch(one -> one.matches(node)))
                .count()
            <= 1;
  }
}
