package dev.swarm.core.data.csi;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ClusterVolumeState.UseOrBuilder;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Decides when a cluster volume may be taken from a Down node, which may still run its tasks. */
record LostNodeWait(Snapshot state, ClusterVolume volume, Node node) {
  /**
   * Returns the end of the wait; {@link Instant#MAX} if only the operator can end it.
   *
   * @param holders the granted uses on the node
   */
  Instant endsAt(List<? extends UseOrBuilder> holders) {
    if (needsOperator(holders)) {
      return Instant.MAX;
    }
    Instant withoutTask = node.isDrainedWhileDown() ? Instant.MIN : afterBriefOutage();
    Instant end =
        holders.stream()
            .map(use ->
                ClusterVolumes.liveTask(state, use)
                    .map(task -> endsAt(use, task))
                    .orElse(withoutTask))
            .max(Comparator.naturalOrder())
            .orElse(withoutTask);
    return node.isDrainedWhileDown()
        ? end
        : Collections.max(List.of(end, node.status().holdUntil()));
  }

  private Instant endsAt(UseOrBuilder use, Task task) {
    Instant fenced = ReplacementPolicy.fencedUntil(task, node).orElse(Instant.MIN);
    return node.isDrainedWhileDown()
        ? fenced
        : Collections.max(List.of(fenced, afterDelay(use, task)));
  }

  /** Whether a task may still write, and its node will not stop it. */
  boolean needsOperator(List<? extends UseOrBuilder> holders) {
    return !node.isDrainedWhileDown()
        && holders.stream()
            .anyMatch(use -> use.getWrites() && !stopsByItself(use) && !mayBeCutOff(use));
  }

  /**
   * Whether the volume may be detached while the task may still write. Some drivers only change a
   * record when they detach, so the service must accept that risk with a finite {@code
   * --reschedule-after}. Below feature level 12, any driver with an attach step is trusted.
   */
  private boolean mayBeCutOff(UseOrBuilder use) {
    if (!state.has(ClusterFeature.DATA_SAFETY)) {
      return volume.state().getAttaches();
    }
    return state
        .tasks()
        .find(new TaskId(use.getTaskId()))
        .flatMap(task -> state.serviceNamed(task.template().service().getName()))
        .flatMap(service -> RescheduleDelay.configured(service.spec().getAnnotations()))
        .flatMap(RescheduleDelay::limit)
        .isPresent();
  }

  private boolean stopsByItself(UseOrBuilder use) {
    return state
        .tasks()
        .find(new TaskId(use.getTaskId()))
        .flatMap(ReplacementPolicy::fence)
        .isPresent();
  }

  /**
   * Returns the end of the service's reschedule delay. For a task that is marked for shutdown, the
   * wait covers at most a brief outage, because the node's return would not save that task.
   */
  private Instant afterDelay(UseOrBuilder use, Task task) {
    Service service = state.services().get(task.serviceId());
    if (service == null) {
      return afterBriefOutage();
    }
    RescheduleDelay delay =
        task.slot() instanceof Slot.OnNode && use.getWrites()
            ? VolumeRule.delay(state, service, Storage.SHARED)
            : VolumeRule.delay(state, service, task);
    Instant end = delay.endsAt(node.status().since());
    return task.isRunnable() ? end : Collections.min(List.of(end, afterBriefOutage()));
  }

  private Instant afterBriefOutage() {
    return node.status().since().plus(RescheduleDelay.SHARED_STORAGE);
  }
}
