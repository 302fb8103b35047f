package dev.swarm.core.store;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Storage;
import java.util.Optional;

/**
 * Tells whether a task has used its volume or host paths, and finds the node of a replica's host
 * paths. Replay depends on these rules: see {@code SchemaRules}.
 */
public final class VolumeNodes {
  /** The start of the error of a pending task that waits for the node with its volume. */
  public static final String WAITING = TaskReason.AWAITS_VOLUME_PREFIX;

  private VolumeNodes() {}

  /** Returns the node on which a replica last ran with a writable host path. */
  public static Optional<NodeId> ofHostPaths(Snapshot snapshot, ServiceId service, Slot slot) {
    Optional<NodeId> recorded = recorded(snapshot, service, slot);
    if (recorded.isPresent()) {
      return recorded;
    }
    return snapshot.tasksIn(service, slot).reversed().stream()
        .filter(VolumeNodes::hasUsedHostPath)
        .map(Task::node)
        .findFirst();
  }

  static boolean hasUsedHostPath(Task task) {
    return hasRun(task)
        && task.slot() instanceof Slot.Replica
        && task.template().spec().getContainer().getMountsCount() > 0
        && Storage.writtenHostPath(task.template().spec()).isPresent();
  }

  static boolean hasRun(Task task) {
    return task.attempt().hasRun() || task.state() == TaskState.COMPLETE;
  }

  /** Whether the task is a replica that was started with a writable node-local volume. */
  static boolean hasUsedVolume(Task task) {
    return hasStarted(task)
        && task.slot() instanceof Slot.Replica
        && !task.node().isNone()
        && Storage.of(task.template().spec()) == Storage.LOCAL;
  }

  static boolean hasStarted(Task task) {
    return task.attempt().hasRun()
        || task.state() == TaskState.STARTING
        || task.state() == TaskState.COMPLETE
        || task.state() == TaskState.FAILED;
  }

  private static Optional<NodeId> recorded(Snapshot snapshot, ServiceId service, Slot slot) {
    return snapshot.volumeNodes().find(service).flatMap(slots -> slots.find(slot));
  }
}
