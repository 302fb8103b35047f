package dev.swarm.core.volume.move;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.volume.Volumes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks up and stores volume moves and exports. A copy keeps only its latest move. */
public final class VolumeOperations {
  private VolumeOperations() {}

  public static Optional<VolumeOperation> find(Snapshot snapshot, String id) {
    return snapshot.table(StoredKinds.VOLUME_OPERATIONS).find(id);
  }

  /** Returns all operations, oldest first. */
  public static Stream<VolumeOperation> all(Snapshot snapshot) {
    return snapshot.table(StoredKinds.VOLUME_OPERATIONS).stream()
        .sorted(
            Comparator.comparingLong((VolumeOperation one) -> one.meta().createdAtMillis())
                .thenComparing(VolumeOperation::id));
  }

  static Stream<VolumeOperation> from(Snapshot snapshot, NodeId source) {
    return all(snapshot).filter(one -> one.source().equals(source));
  }

  static Stream<VolumeOperation> transferring(Snapshot snapshot, String name) {
    return all(snapshot).filter(one -> one.isTransferring() && one.volumes().contains(name));
  }

  /** Returns the operation that is reading or writing a copy. */
  static Optional<VolumeOperation> transferring(Snapshot snapshot, String name, NodeId node) {
    return transferring(snapshot, name)
        .filter(one -> one.source().equals(node) || one.destination().equals(node))
        .findFirst();
  }

  /** Whether a task on {@code node} must stop, because it mounts a volume that is frozen there. */
  public static boolean stops(Snapshot snapshot, Task task, Node node) {
    return !snapshot.table(StoredKinds.VOLUME_OPERATIONS).isEmpty()
        && task.occupiesNode()
        && frozenFor(snapshot, task).anyMatch(copy -> copy.node().equals(node.id()));
  }

  /** Returns why a pending task must wait, if it could be placed on a frozen volume. */
  public static Optional<String> waitOf(Snapshot snapshot, Task task) {
    if (snapshot.table(StoredKinds.VOLUME_OPERATIONS).isEmpty()) {
      return Optional.empty();
    }
    return frozenFor(snapshot, task)
        .filter(copy -> homeOf(snapshot, task, copy.name()).orElse(copy.node()).equals(copy.node()))
        .findFirst()
        .map(copy -> "waiting for the move or export of volume " + copy.name());
  }

  private static Stream<NodeVolume> frozenFor(Snapshot snapshot, Task task) {
    return all(snapshot)
        .filter(one -> one.phase() == Phase.FROZEN)
        .flatMap(
            one ->
                VolumeNames.mounted(
                        task.template(), task.slot(), snapshot.nodes().get(one.source()))
                    .stream()
                    .filter(one.volumes()::contains)
                    .map(name -> NodeVolume.of(name, one.source())));
  }

  /** Returns the node that the task is bound to, or whose copy of the volume it will use. */
  private static Optional<NodeId> homeOf(Snapshot snapshot, Task task, String name) {
    if (!task.node().isNone() || !(task.slot() instanceof Slot.Replica(int replica))) {
      return Optional.of(task.node());
    }
    return snapshot
        .table(StoredKinds.VOLUME_WRITERS)
        .find(VolumeWriter.id(task.template().service().getName(), replica, name))
        .map(VolumeWriter::node)
        .filter(id -> snapshot.nodes().find(id).filter(Node::isReady).isPresent());
  }

  /** Whether all tasks that mount the operation's volumes on the source have ended. */
  public static boolean isQuiet(Snapshot snapshot, VolumeOperation operation) {
    return operation.volumes().stream()
        .allMatch(name -> Volumes.tasksUsing(snapshot, name, operation.source()).isEmpty());
  }

  /** Stores a new move in place of the earlier moves of its volumes. */
  static List<Change> add(Snapshot snapshot, VolumeOperation move) {
    List<Change> changes = new ArrayList<>();
    from(snapshot, move.source())
        .filter(old -> !old.isTransferring())
        .filter(old -> !Collections.disjoint(old.volumes(), move.volumes()))
        .forEach(old -> changes.add(remove(old)));
    changes.add(put(move));
    return changes;
  }

  /** Ends an operation, which lets its tasks start again. An export leaves no record. */
  static Change end(VolumeOperation operation, Phase outcome, String why) {
    return operation.isExport() ? remove(operation) : put(operation.in(outcome, why));
  }

  static Change put(VolumeOperation operation) {
    return new Change.Put<>(StoredKinds.VOLUME_OPERATIONS, operation);
  }

  static Change remove(VolumeOperation operation) {
    return new Change.Remove(StoredKinds.VOLUME_OPERATIONS, operation.id());
  }
}
