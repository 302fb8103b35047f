package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupPlanOrBuilder;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Looks up and stores the backup plan, the backups and the operations. */
public final class BackupCatalog {
  public static final String READ_ONLY =
      "after a restore or a forced new cluster, the swarm takes no backups in the original swarm's"
          + " repository";
  public static final String READ_ONLY_REMEDY =
      "run 'swarm backup enable' with a new repository path and a new recovery file";

  private BackupCatalog() {}

  public static BackupPlan plan(Snapshot state) {
    return find(state, BackupObject.PLAN_ID)
        .map(BackupData::getPlan)
        .orElse(BackupPlan.getDefaultInstance());
  }

  private static Optional<BackupData> find(Snapshot state, String id) {
    return state.table(StoredKinds.BACKUPS).find(id).map(BackupObject::data);
  }

  public static Optional<BackupOperation> operation(Snapshot state, String id) {
    return find(state, BackupObject.operationId(id)).map(BackupData::getOperation);
  }

  /** Returns the recent operations, newest first. */
  static Stream<BackupOperation> operations(Snapshot state) {
    return plan(state).getOperationIdsList().reversed().stream()
        .flatMap(id -> operation(state, id).stream());
  }

  public static Optional<BackupOperation> running(Snapshot state) {
    return operations(state).findFirst().filter(operation -> !hasEnded(operation));
  }

  static boolean hasEnded(BackupOperation operation) {
    return operation.getPhase() == Phase.DONE || operation.getPhase() == Phase.FAILED;
  }

  /** Returns the backups in the present repository, newest first. */
  static List<StoredBackup> backups(Snapshot state) {
    return stored(state).stream()
        .filter(backup -> BackupHistory.earlierRepository(state, backup).isEmpty())
        .toList();
  }

  /** Returns the backups in all repositories, newest first. */
  static List<StoredBackup> stored(Snapshot state) {
    return state.table(StoredKinds.BACKUPS).stream()
        .filter(object -> object.data().hasBackup())
        .map(object -> object.data().getBackup())
        .sorted(Comparator.comparingLong(StoredBackup::getIndex).reversed())
        .toList();
  }

  public static Optional<StoredBackup> latest(Snapshot state) {
    return backups(state).stream().filter(StoredBackup::hasState).findFirst();
  }

  /**
   * Returns the snapshots of each volume name in the present repository, newest first. Omits those
   * of rejected copies.
   */
  static Map<String, List<VolumeBackup>> snapshots(Snapshot state) {
    BackupPlan plan = plan(state);
    Map<String, List<VolumeBackup>> snapshots = snapshots(backups(state));
    snapshots.replaceAll(
        (_, saved) -> saved.stream().filter(one -> !isRejected(plan, one)).toList());
    return snapshots;
  }

  static Map<String, List<VolumeBackup>> snapshots(List<StoredBackup> backups) {
    Set<String> seen = new HashSet<>();
    return backups.stream()
        .flatMap(backup -> backup.getVolumesList().stream())
        .filter(volume -> volume.hasSnapshot() && seen.add(volume.getSnapshot().getId()))
        .map(volume -> volume.toBuilder().clearError().build())
        .collect(Collectors.groupingBy(VolumeBackup::getName, TreeMap::new, Collectors.toList()));
  }

  /** Returns the snapshot that a restore of the volume uses, if one has its earlier data. */
  public static Optional<VolumeBackup> lastGood(Snapshot state, String name) {
    return BackupHistory.snapshots(state).getOrDefault(name, List.of()).stream()
        .filter(volume -> !lacksMissedData(state, volume))
        .findFirst()
        .map(volume -> new PreferredBackups(state).forRestore(volume));
  }

  /**
   * Whether a snapshot is that of emptied data, or was taken after a loss that the operator has not
   * accepted. Only a copy that is still in use shows that acceptance. An operator who has replaced
   * the copy, as with an earlier backup, has rejected it. A snapshot of a copy that a resolve has
   * rejected always lacks the chosen data.
   */
  static boolean lacksMissedData(Snapshot state, VolumeBackup saved) {
    if (isRejected(plan(state), saved)) {
      return true;
    }
    if (!saved.getLacksEarlierData()) {
      return false;
    }
    return EmptiedData.isEmpty(saved)
        || Volumes.withData(state, saved.getName()).stream()
            .noneMatch(copy -> isSameCopy(saved, BackupCoverage.describe(state, copy)))
        || Volumes.named(state, saved.getName()).stream().anyMatch(NodeVolume::isUnresolved)
        || isReplaced(state, saved);
  }

  /**
   * Whether the volume has been restored since the snapshot was taken. A restore gives the data a
   * new branch, whose number grows with the Raft index, so it can be compared with the backup's
   * index.
   */
  private static boolean isReplaced(Snapshot state, VolumeBackup saved) {
    String id = saved.getSnapshot().getId();
    long savedAt =
        BackupHistory.backups(state).stream()
            .filter(backup ->
                backup.getVolumesList().stream()
                    .anyMatch(one -> one.getSnapshot().getId().equals(id)))
            .mapToLong(backup -> Generations.absolute(state, backup.getIndex()))
            .min()
            .orElse(Long.MAX_VALUE);
    return Volumes.withData(state, saved.getName()).stream()
        .anyMatch(copy -> copy.mark().getBranch() > savedAt);
  }

  static boolean isRejected(BackupPlanOrBuilder plan, VolumeBackup saved) {
    return plan.getRejectedSnapshotsList().contains(saved.getSnapshot().getId());
  }

  /** Returns the newest snapshot of the copy that {@code volume} describes. */
  static Optional<VolumeBackup> lastOf(
      VolumeBackup volume, Map<String, List<VolumeBackup>> snapshots) {
    return snapshots.getOrDefault(volume.getName(), List.of()).stream()
        .filter(saved -> isSameCopy(saved, volume) && !saved.getRejected())
        .findFirst();
  }

  /** A data ID follows a copy to other nodes, and tells it from an earlier volume of its name. */
  static boolean isSameCopy(VolumeBackup one, VolumeBackup other) {
    return one.getName().equals(other.getName())
        && ((one.getDataId() != 0 && other.getDataId() != 0)
            ? one.getDataId() == other.getDataId()
            : one.getNodeId().equals(other.getNodeId()));
  }

  /**
   * Whether the repository is that of the swarm before a restore or a fork, which may still run.
   */
  public static boolean isReadOnly(Snapshot state) {
    BackupPlan plan = plan(state);
    return plan.getEnabled() && !owns(state, plan.getTarget());
  }

  static boolean owns(Snapshot state, BackupTarget target) {
    return target.getGeneration() == Generations.of(state)
        && target.getForkId().equals(plan(state).getForkId());
  }

  static Change put(BackupPlan.Builder plan) {
    return put(BackupData.newBuilder().setPlan(plan));
  }

  static Change put(BackupOperation.Builder operation) {
    return put(BackupData.newBuilder().setOperation(operation));
  }

  static Change put(StoredBackup.Builder backup) {
    return put(BackupData.newBuilder().setBackup(backup));
  }

  private static Change put(BackupData.Builder data) {
    return new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, data.build()));
  }

  static Change remove(StoredBackup backup) {
    var object = new BackupObject(Meta.NONE, BackupData.newBuilder().setBackup(backup).build());
    return new Change.Remove(StoredKinds.BACKUPS, object.id());
  }

  static Snapshot after(Snapshot state, List<Change> changes) {
    return state.apply(state.index() + 1, state.at(), changes).snapshot();
  }
}
