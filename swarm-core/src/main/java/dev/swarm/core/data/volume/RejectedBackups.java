package dev.swarm.core.data.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records the snapshots of the copies that the operator rejects with {@code volume resolve}, so
 * that a restore does not choose them by default. They are listed by ID, because the chosen copy
 * and the rejected ones have the same data ID.
 */
public final class RejectedBackups {
  /** Lets the tasks restart on the chosen copy before a backup saves it. */
  private static final Duration BACKUP_DELAY = Duration.ofMinutes(1);

  private RejectedBackups() {}

  /**
   * Returns the change to the backup plan if the tasks return to {@code kept}. It also schedules a
   * backup, because a restore of the whole swarm knows only the last saved state.
   */
  public static Optional<Change> afterKeeping(Snapshot state, NodeVolume kept, Instant now) {
    BackupPlan plan =
        state
            .table(StoredKinds.BACKUPS)
            .find(BackupObject.PLAN_ID)
            .map(object -> object.data().getPlan())
            .orElse(BackupPlan.getDefaultInstance());
    boolean wasUnused = kept.state() == State.LEFT_BEHIND || kept.state() == State.FOUND;
    if (!wasUnused || !plan.getEnabled() || !state.has(ClusterFeature.DATA_SAFETY)) {
      return Optional.empty();
    }
    Set<String> before = Set.copyOf(plan.getRejectedSnapshotsList());
    Set<String> rejected = rejected(state, kept, before);
    if (rejected.equals(before)) {
      return Optional.empty();
    }
    BackupPlan.Builder next =
        plan.toBuilder()
            .clearRejectedSnapshots()
            .addAllRejectedSnapshots(rejected)
            .setExtraRunAt(Durations.toWire(now.plus(BACKUP_DELAY)));
    BackupData data = BackupData.newBuilder().setPlan(next).build();
    return Optional.of(new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, data)));
  }

  /** Lists a backup's new snapshots of the copies that a resolve has rejected while it ran. */
  public static void addOvertaken(
      Snapshot state, List<VolumeBackup> results, BackupPlan.Builder plan, Instant now) {
    if (!state.has(ClusterFeature.DATA_SAFETY)) {
      return;
    }
    for (VolumeBackup saved : results) {
      if (saved.hasSnapshot() && saved.getError().isEmpty() && isOfRejectedCopy(state, saved)) {
        plan.addRejectedSnapshots(saved.getSnapshot().getId())
            .setExtraRunAt(Durations.toWire(now.plus(BACKUP_DELAY)));
      }
    }
  }

  /**
   * Whether the snapshot is of a left-behind copy with writes of its own, and the operator has
   * chosen another copy. While the volume is unresolved, that copy may still be the wanted one.
   */
  private static boolean isOfRejectedCopy(Snapshot state, VolumeBackup saved) {
    NodeVolume copy =
        Volumes.find(state, saved.getName(), new NodeId(saved.getNodeId())).orElse(null);
    return copy != null
        && copy.state() == State.LEFT_BEHIND
        && UniqueWrites.mayBeIn(state, copy)
        && Volumes.named(state, copy.name()).stream().noneMatch(NodeVolume::isUnresolved);
  }

  /** Returns the IDs of all rejected snapshots, without those that have expired. */
  private static Set<String> rejected(Snapshot state, NodeVolume kept, Set<String> before) {
    List<StoredBackup> oldestFirst =
        state.table(StoredKinds.BACKUPS).stream()
            .filter(object -> object.data().hasBackup())
            .map(object -> object.data().getBackup())
            .sorted(Comparator.comparingLong(StoredBackup::getIndex))
            .toList();
    Set<String> seen = new HashSet<>();
    Set<String> rejected = new TreeSet<>();
    for (StoredBackup backup : oldestFirst) {
      long savedAt = Generations.absolute(state, backup.getIndex());
      for (VolumeBackup saved : backup.getVolumesList()) {
        String id = saved.getSnapshot().getId();
        // A later backup that fails for the volume lists the same snapshot again.
        if (!saved.hasSnapshot() || !seen.add(id)) {
          continue;
        }
        boolean staysRejected = before.contains(id) && !isOfKept(saved, savedAt, kept);
        if (staysRejected || isOfRival(state, saved, savedAt, kept)) {
          rejected.add(id);
        }
      }
    }
    return rejected;
  }

  private static boolean isOfKept(VolumeBackup saved, long savedAt, NodeVolume kept) {
    return saved.getName().equals(kept.name())
        && saved.getNodeId().equals(kept.node().value())
        && savedAt >= kept.mark().getBranch();
  }

  /**
   * Whether the snapshot is of a competing copy on another node. A snapshot from before the kept
   * copy's last writer started does not count, because it belongs to the kept copy's own history.
   */
  private static boolean isOfRival(
      Snapshot state, VolumeBackup saved, long savedAt, NodeVolume kept) {
    NodeId node = new NodeId(saved.getNodeId());
    if (!saved.getName().equals(kept.name())
        || node.equals(kept.node())
        || Volumes.find(state, kept.name(), node).isEmpty()) {
      return false;
    }
    boolean sameData = saved.getDataId() != 0 && saved.getDataId() == kept.mark().getDataId();
    return (sameData || Volumes.isSingle(state, kept.name()))
        && savedAt > kept.mark().getGeneration();
  }
}
