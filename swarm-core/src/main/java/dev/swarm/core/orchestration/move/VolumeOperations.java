package dev.swarm.core.orchestration.move;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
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
