package dev.swarm.core.volume;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.volume.VolumeRule.Home;
import java.util.List;
import java.util.Optional;

/**
 * A task that only reads a volume is not tied to it. But if a move or an export stops such a task,
 * its replacement must find the same data, and not an empty volume on another node.
 */
final class VolumeReaders {
  private VolumeReaders() {}

  static List<Home> homes(Snapshot snapshot, Task task) {
    if (!task.attempt().cause().equals(Cause.Plain.VOLUME_CHANGED)
        || !VolumeNames.written(task.template()).isEmpty()) {
      return List.of();
    }
    return VolumeNames.mounted(task.template(), task.slot(), null).stream()
        .flatMap(name -> current(snapshot, task, name).stream())
        .map(copy -> new Home(copy.name(), copy.node(), true))
        .toList();
  }

  /** Returns the only current copy, or else the one with the data that the previous task read. */
  private static Optional<NodeVolume> current(Snapshot snapshot, Task task, String name) {
    List<NodeVolume> current =
        Volumes.named(snapshot, name).stream()
            .filter(copy -> copy.state() == State.CURRENT)
            .toList();
    return current.stream()
        .filter(
            copy ->
                current.size() == 1
                    || previousNode(snapshot, task)
                        .filter(node -> hasDataOf(snapshot, copy, node))
                        .isPresent())
        .findFirst();
  }

  private static Optional<NodeId> previousNode(Snapshot snapshot, Task task) {
    return snapshot.tasksIn(task.serviceId(), task.slot()).reversed().stream()
        .filter(other -> other.attempt().hasRun())
        .map(Task::node)
        .findFirst();
  }

  private static boolean hasDataOf(Snapshot snapshot, NodeVolume copy, NodeId node) {
    return copy.node().equals(node)
        || snapshot.table(StoredKinds.VOLUME_OPERATIONS).stream()
            .filter(move -> !move.isTransferring() && !move.isUnsuccessful())
            .anyMatch(
                move ->
                    move.source().equals(node)
                        && move.destination().equals(copy.node())
                        && move.volumes().contains(copy.name()));
  }
}
