package dev.swarm.core.data.volume;

import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.VolumeMark;
import java.util.Comparator;
import java.util.Optional;

/**
 * Decides whether a volume's copy may have writes that no other copy has. That applies to both
 * copies of a conflict, and to an unused copy unless a move has sent its data to another node. Such
 * a copy is not overwritten or pruned, and its removal needs {@code --force}.
 */
public final class UniqueWrites {
  private UniqueWrites() {}

  public static boolean mayBeIn(Snapshot snapshot, NodeVolume copy) {
    if (Volumes.isShared(snapshot, copy.name(), copy.node())) {
      return false;
    }
    return switch (copy.state()) {
      case FOUND -> isContested(snapshot, copy);
      case LEFT_BEHIND -> !wasMoved(snapshot, copy);
      case CURRENT -> VolumeConflict.involves(snapshot, copy) || isUnusedTwin(snapshot, copy);
      case INCOMPLETE, MISSING -> false;
    };
  }

  /**
   * Whether another node also has a current copy of the same data, and no replica is recorded as a
   * writer of this copy. The tasks use only one of the two.
   */
  private static boolean isUnusedTwin(Snapshot snapshot, NodeVolume current) {
    return Volumes.writers(snapshot, current).isEmpty()
        && Volumes.isGuarded(snapshot, current)
        && VolumeConflict.latestLike(snapshot, current).isPresent();
  }

  /**
   * Whether a copy in state {@code FOUND} competes with another copy, so that only the operator can
   * make it the current one.
   */
  static boolean isContested(Snapshot snapshot, NodeVolume found) {
    return VolumeConflict.involves(snapshot, found)
        || (Volumes.isSingle(snapshot, found.name())
            && Volumes.named(snapshot, found.name()).stream().anyMatch(NodeVolume::isLatest));
  }

  /**
   * Whether a move has sent all writes of a left-behind copy to another copy. A higher generation
   * elsewhere does not prove that, because a task may have started there without the data. A moved
   * copy also counts if no service mounts its volume and no current copy remains.
   */
  private static boolean wasMoved(Snapshot snapshot, NodeVolume copy) {
    VolumeMark mark = copy.mark();
    if (mark.getSent() == 0) {
      // The node may not have reported the "sent" mark yet, so check the record of the move.
      return destinationOfLastMove(snapshot, copy)
          .filter(next -> next.mark().getDataId() == 0 || isOnBranch(next, mark))
          .isPresent();
    }
    boolean discarded =
        !Volumes.isMounted(snapshot, copy)
            && Volumes.named(snapshot, copy.name()).stream().noneMatch(NodeVolume::isLatest);
    return discarded
        || destinationOfLastMove(snapshot, copy)
            .filter(next -> next.mark().getDataId() == 0)
            .isPresent()
        || Volumes.named(snapshot, copy.name()).stream()
            .filter(other -> other.state() != State.MISSING && other.state() != State.INCOMPLETE)
            .filter(other -> snapshot.nodes().contains(other.node()))
            .anyMatch(
                other -> isOnBranch(other, mark) && other.mark().getGeneration() >= mark.getSent());
  }

  private static boolean isOnBranch(NodeVolume other, VolumeMark mark) {
    return other.mark().getDataId() == mark.getDataId()
        && other.mark().getBranch() == mark.getBranch();
  }

  /** Returns the current copy, if the volume's last successful move made it from {@code source}. */
  private static Optional<NodeVolume> destinationOfLastMove(Snapshot snapshot, NodeVolume source) {
    return snapshot.table(StoredKinds.VOLUME_OPERATIONS).stream()
        .filter(move -> move.phase() == Phase.STARTING || move.phase() == Phase.DONE)
        .filter(move -> move.volumes().contains(source.name()))
        .max(Comparator.comparingLong((VolumeOperation move) -> move.meta().version()))
        .filter(move -> move.source().equals(source.node()))
        .filter(move -> snapshot.nodes().contains(move.destination()))
        .flatMap(move -> Volumes.find(snapshot, source.name(), move.destination()))
        .filter(next -> next.state() == State.CURRENT);
  }
}
