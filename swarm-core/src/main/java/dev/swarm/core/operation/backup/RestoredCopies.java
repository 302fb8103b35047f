package dev.swarm.core.operation.backup;

import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.VolumeBackup.Mode;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Puts the record of a restored copy in the place of the copy that it succeeds. */
final class RestoredCopies {
  private RestoredCopies() {}

  static Optional<NodeVolume> recordedSource(Snapshot state, VolumeRestore restore) {
    return Volumes.find(state, restore.getName(), new NodeId(restore.getSourceNodeId()));
  }

  /** Whether no task should wait for a volume that has no backup. */
  static boolean isDispensable(Snapshot state, VolumeRestore restore) {
    return recordedSource(state, restore).map(copy -> isDispensable(state, copy)).orElse(true);
  }

  static boolean isDispensable(Snapshot state, NodeVolume copy) {
    return !Volumes.isMounted(state, copy) || BackupCoverage.mode(state, copy) == Mode.OFF;
  }

  static List<Change> installed(Snapshot state, VolumeRestore restore, BackupOperation.Kind kind) {
    // A whole restore also installs unused copies, which must not succeed the used one.
    if (kind == BackupOperation.Kind.RESTORE_SWARM) {
      return succeed(state, restore, recordedSource(state, restore), restore.getMark());
    }
    Optional<NodeVolume> source = presentSource(state, restore);
    if (source.isPresent() && isDetached(state, source.get())) {
      return succeedDetached(state, restore, source.get());
    }
    return succeed(state, restore, source, restore.getMark());
  }

  /**
   * Returns the copy that the restore replaces now. Since the restore was planned, a single
   * volume's tasks may have started on another node without their data.
   */
  private static Optional<NodeVolume> presentSource(Snapshot state, VolumeRestore restore) {
    List<NodeVolume> used = Volumes.withData(state, restore.getName());
    if (used.size() == 1
        && used.getFirst().isLatest()
        && Volumes.isSingle(state, restore.getName())) {
      return Optional.of(used.getFirst());
    }
    return recordedSource(state, restore);
  }

  private static boolean isDetached(Snapshot state, NodeVolume copy) {
    return StackVolumes.isAnonymous(copy.name()) && !Volumes.isMounted(state, copy);
  }

  /**
   * Records a restored anonymous volume without any services or writers. A project's next deploy
   * takes an anonymous volume only if no service has written it.
   */
  private static List<Change> succeedDetached(
      Snapshot state, VolumeRestore restore, NodeVolume copy) {
    return BackupSteps.concat(
        succeed(state, restore, Optional.of(copy.withServices(List.of())), restore.getMark()),
        removeWriters(state, copy));
  }

  /**
   * Returns the changes that put a restored copy in the place of {@code source}.
   *
   * @param mark {@link VolumeMarks#NONE} if the data is not there
   */
  static List<Change> succeed(
      Snapshot state, VolumeRestore restore, Optional<NodeVolume> source, VolumeMark mark) {
    NodeId node = new NodeId(restore.getNodeId());
    List<Change> changes = new ArrayList<>();
    if (restore.hasBackup() || !isDispensable(state, restore)) {
      changes.addAll(
          VolumeChanges.restored(
              state,
              source,
              restore.getName(),
              node,
              mark,
              restore.getBackup().getLacksEarlierData()
                  && !EmptiedData.isEmpty(restore.getBackup())));
    } else {
      source.ifPresent(copy -> changes.addAll(removeWriters(state, copy)));
    }
    if (source.isPresent()) {
      NodeVolume old = source.get();
      Stream.concat(Stream.of(old), Volumes.find(state, old.name(), old.dataLeftOn()).stream())
          .filter(copy -> !copy.node().equals(node))
          .forEach(copy -> changes.add(retire(state, copy, restore)));
    }
    return changes;
  }

  /**
   * Retires the copy that a restore has replaced. If its node is not ready, the record is removed,
   * so that the copy is found again when the node returns, and is then reported as a conflict.
   */
  private static Change retire(Snapshot state, NodeVolume old, VolumeRestore restore) {
    if (state.nodes().find(old.node()).filter(Node::isReady).isEmpty()) {
      return new Change.Remove(StoredKinds.VOLUMES, old.id());
    }
    boolean returned =
        restore.getSourceLost() && old.node().value().equals(restore.getSourceNodeId());
    return new Change.Put<>(
        StoredKinds.VOLUMES,
        old.resolved()
            .withDepartures(Map.of())
            .withState(returned ? NodeVolume.State.FOUND : NodeVolume.State.LEFT_BEHIND));
  }

  private static List<Change> removeWriters(Snapshot state, NodeVolume copy) {
    return Volumes.writers(state, copy).stream()
        .<Change>map(writer -> new Change.Remove(StoredKinds.VOLUME_WRITERS, writer.id()))
        .toList();
  }
}
