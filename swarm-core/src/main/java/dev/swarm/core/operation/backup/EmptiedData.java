package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.VolumeBackup;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Detects volumes and host paths that have lost all their files, as after a mistaken {@code rm} or
 * when a disk is not mounted. A volume's mark does not show such a loss, so the file counts of its
 * snapshots decide. The snapshots count as lacking the earlier data until they have files again, or
 * the operator accepts the loss.
 */
public final class EmptiedData {
  /**
   * The number of files in a snapshot of nothing: each snapshot has one extra file that is not its
   * volume's or path's.
   */
  private static final int FILES_IF_EMPTY = 1;

  private EmptiedData() {}

  /** Whether a new snapshot is that of an emptied volume or path. */
  static boolean isEmptied(Snapshot state, VolumeBackup saved, List<String> forgotten) {
    if (!isEmpty(saved) || forgotten.contains(saved.getName())) {
      return false;
    }
    Map<String, List<VolumeBackup>> snapshots = BackupHistory.snapshots(state);
    VolumeBackup last = previous(state, saved, snapshots).orElse(null);
    return last != null
        && (last.getLacksEarlierData() || last.getSnapshot().getFiles() > FILES_IF_EMPTY);
  }

  /** Returns the snapshot that precedes {@code saved}, also across a restore or a recreation. */
  private static Optional<VolumeBackup> previous(
      Snapshot state, VolumeBackup saved, Map<String, List<VolumeBackup>> snapshots) {
    Optional<VolumeBackup> ofSameCopy = BackupCatalog.lastOf(saved, snapshots);
    if (ofSameCopy.isPresent()) {
      return ofSameCopy;
    }
    Optional<VolumeBackup> beforeRestore = BackupReport.beforeRestore(state, saved, snapshots);
    if (beforeRestore.isPresent()) {
      return beforeRestore;
    }
    return beforeRecreation(state, saved, snapshots);
  }

  /**
   * Finds the last snapshot by its name alone, because a volume that was removed and created again
   * has another data ID.
   */
  private static Optional<VolumeBackup> beforeRecreation(
      Snapshot state, VolumeBackup saved, Map<String, List<VolumeBackup>> snapshots) {
    boolean isOnlyCopy = Volumes.withData(state, saved.getName()).size() == 1;
    return snapshots.getOrDefault(saved.getName(), List.of()).stream()
        .filter(earlier -> isOnlyCopy || earlier.getNodeId().equals(saved.getNodeId()))
        .findFirst();
  }

  static boolean isEmpty(VolumeBackup saved) {
    return saved.getSnapshot().getFiles() == FILES_IF_EMPTY;
  }

  /**
   * Returns the data that the last backup found emptied. Omits a volume whose task has started
   * without its data, which is reported as a problem of its own.
   */
  public static List<VolumeBackup> inLastBackup(Snapshot state) {
    return BackupCatalog.latest(state).stream()
        .flatMap(latest -> latest.getVolumesList().stream())
        .filter(
            saved -> saved.getLacksEarlierData() && isEmpty(saved) && saved.getError().isEmpty())
        .filter(saved ->
            Volumes.named(state, saved.getName()).stream().noneMatch(NodeVolume::isUnresolved))
        .toList();
  }

  public static String describe(String name, String nodes) {
    return "%s on node %s has become empty, so its last backup has no files"
        .formatted(HostData.describe(name), nodes);
  }

  public static String remedy(String name) {
    String recovery =
        switch (TaskData.named(name)) {
          case TaskData.HostPath _ -> "mount its disk or restore it";
          case TaskData.Volume _ -> "restore it";
        };
    return "%s, and run 'swarm backup run'; if it should be empty, run 'swarm backup run --forget %s'"
        .formatted(recovery, name);
  }
}
