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
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Records the snapshots of the copies that the operator rejects with {@code volume resolve}, so
 * that a restore does not choose them by default. They are listed by ID, because the chosen copy
 * and the rejected ones have the same data ID, and a host path has none.
 */
public final class RejectedBackups {
  /** Lets the tasks restart on the chosen copy before a backup saves it. */
  private static final Duration BACKUP_DELAY = Duration.ofMinutes(1);

  /** A snapshot, and the Raft index of the backup that took it. */
  private record Taken(VolumeBackup saved, long index) {
    String id() {
      return saved.getSnapshot().getId();
    }

    boolean isOf(String name, NodeId node) {
      return saved.getName().equals(name) && saved.getNodeId().equals(node.value());
    }
  }

  private RejectedBackups() {}

  /** Returns the change to the backup plan if the tasks return to {@code kept}. */
  public static Optional<Change> afterKeeping(Snapshot state, NodeVolume kept) {
    if (!isUnused(kept)) {
      return Optional.empty();
    }
    return reject(
        state, taken -> isOfKept(state, taken, kept), taken -> isOfRival(state, taken, kept));
  }

  /**
   * Like {@link #afterKeeping}, if the tasks return to a held host path from its successor. A path
   * has no mark, so the kept node's last snapshot shows where the two histories part.
   */
  public static Optional<Change> afterKeepingPath(Snapshot state, HeldPath kept) {
    Predicate<Taken> isOfKept = taken -> taken.isOf(kept.getPath(), new NodeId(kept.getNodeId()));
    long partedAt =
        snapshots(state).stream()
            .filter(isOfKept)
            .mapToLong(Taken::index)
            .max()
            .orElse(Generations.restoredAt(state));
    NodeId successor = new NodeId(kept.getSuccessorNodeId());
    return reject(
        state,
        isOfKept,
        taken -> taken.isOf(kept.getPath(), successor) && taken.index() > partedAt);
  }

  private static boolean isUnused(NodeVolume copy) {
    return copy.state() == State.LEFT_BEHIND || copy.state() == State.FOUND;
  }

  /** Updates the list, and drops the snapshots that have expired. */
  private static Optional<Change> reject(
      Snapshot state, Predicate<Taken> isOfKept, Predicate<Taken> isOfRival) {
    BackupPlan plan =
        state
            .table(StoredKinds.BACKUPS)
            .find(BackupObject.PLAN_ID)
            .map(object -> object.data().getPlan())
            .orElse(BackupPlan.getDefaultInstance());
    if (!plan.getEnabled() || !state.has(ClusterFeature.DATA_SAFETY)) {
      return Optional.empty();
    }
    Set<String> before = Set.copyOf(plan.getRejectedSnapshotsList());
    Set<String> rejected = new TreeSet<>();
    for (Taken taken : snapshots(state)) {
      boolean staysRejected = before.contains(taken.id()) && !isOfKept.test(taken);
      if (staysRejected || isOfRival.test(taken)) {
        rejected.add(taken.id());
      }
    }
    if (rejected.equals(before)) {
      return Optional.empty();
    }
    BackupPlan.Builder next =
        plan.toBuilder().clearRejectedSnapshots().addAllRejectedSnapshots(rejected);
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
      boolean isNew = saved.hasSnapshot() && saved.getError().isEmpty();
      if (isNew && (isOfRejectedCopy(state, saved) || isOfRejectedPath(state, saved))) {
        plan.addRejectedSnapshots(saved.getSnapshot().getId());
        scheduleExtraBackup(plan, now);
      }
    }
  }

  /** Schedules a backup for the chosen copy, whose last snapshot may be old or missing. */
  public static void scheduleExtraBackup(BackupPlan.Builder plan, Instant now) {
    plan.setExtraRunAt(Durations.toWire(now.plus(BACKUP_DELAY)));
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

  private static boolean isOfRejectedPath(Snapshot state, VolumeBackup saved) {
    return HeldPaths.on(state, new NodeId(saved.getNodeId()))
        .filter(held -> held.getPath().equals(saved.getName()))
        .anyMatch(held -> held.getReason() == HeldPath.Reason.LEFT_BEHIND);
  }

  private static List<Taken> snapshots(Snapshot state) {
    List<StoredBackup> oldestFirst =
        state.table(StoredKinds.BACKUPS).stream()
            .filter(object -> object.data().hasBackup())
            .map(object -> object.data().getBackup())
            .sorted(Comparator.comparingLong(StoredBackup::getIndex))
            .toList();
    Set<String> seen = new HashSet<>();
    List<Taken> snapshots = new ArrayList<>();
    for (StoredBackup backup : oldestFirst) {
      for (VolumeBackup saved : backup.getVolumesList()) {
        // A later backup that fails for the volume lists the same snapshot again.
        if (saved.hasSnapshot() && seen.add(saved.getSnapshot().getId())) {
          snapshots.add(new Taken(saved, backup.getIndex()));
        }
      }
    }
    return snapshots;
  }

  private static boolean isOfKept(Snapshot state, Taken taken, NodeVolume kept) {
    return taken.isOf(kept.name(), kept.node())
        && Generations.absolute(state, taken.index()) >= kept.mark().getBranch();
  }

  /**
   * Whether the snapshot is of a competing copy on another node. A snapshot from before the kept
   * copy's last writer started does not count, because it belongs to the kept copy's own history.
   */
  private static boolean isOfRival(Snapshot state, Taken taken, NodeVolume kept) {
    return competes(state, taken.saved(), kept)
        && Generations.absolute(state, taken.index()) > kept.mark().getGeneration();
  }

  /** Whether the snapshot is of another node's copy, which tasks use in place of {@code copy}. */
  private static boolean competes(Snapshot state, VolumeBackup saved, NodeVolume copy) {
    NodeId node = new NodeId(saved.getNodeId());
    if (!saved.getName().equals(copy.name())
        || node.equals(copy.node())
        || Volumes.find(state, copy.name(), node).isEmpty()) {
      return false;
    }
    boolean sameData = saved.getDataId() != 0 && saved.getDataId() == copy.mark().getDataId();
    return sameData || Volumes.isSingle(state, copy.name());
  }
}
