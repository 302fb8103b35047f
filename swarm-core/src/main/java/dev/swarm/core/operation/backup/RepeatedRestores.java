package dev.swarm.core.operation.backup;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.StartedRestore;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeRestore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers the snapshot of each install that has begun, so that a repeated restore uses the same
 * one. A record outlasts its node. It ends when the install succeeds, when the operator accepts the
 * data, or when a later backup saves the copy.
 */
final class RepeatedRestores {
  private RepeatedRestores() {}

  /** Records the installs. {@code state} already holds their tasks. */
  static List<Change> begin(Snapshot state, List<VolumeRestore> restores) {
    List<StartedRestore> started = new ArrayList<>(others(state, restores));
    List<StartedRestore> holds = holds(state).toList();
    for (VolumeRestore restore : restores) {
      if (restore.hasBackup() && !createsVolume(restore)) {
        started.add(
            StartedRestore.newBuilder()
                .setName(restore.getName())
                .setNodeId(restore.getNodeId())
                .setSnapshotId(restore.getBackup().getSnapshot().getId())
                .setIndex(state.index())
                .setHeld(holds.contains(hold(restore.getName(), restore.getNodeId())))
                .build());
      }
    }
    return store(state, started);
  }

  private static boolean createsVolume(VolumeRestore restore) {
    return restore.getSourceNodeId().isEmpty()
        && !StackVolumes.lineage(restore.getName())
            .equals(StackVolumes.lineage(restore.getBackup().getName()));
  }

  static List<Change> end(Snapshot state, List<VolumeRestore> installed) {
    return store(state, others(state, installed));
  }

  private static List<StartedRestore> others(Snapshot state, List<VolumeRestore> restores) {
    return recorded(state)
        .filter(started ->
            restores.stream()
                .noneMatch(one ->
                    concerns(state, started, one.getName(), one.getNodeId())
                        || concerns(state, started, one.getName(), one.getSourceNodeId())))
        .toList();
  }

  /** Whether a record is about a copy. A removed node's disk or tasks may be on any node. */
  static boolean concerns(Snapshot state, StartedRestore started, String name, String node) {
    return started.getName().equals(name)
        && (started.getNodeId().equals(node) || !hasNode(state, started));
  }

  private static boolean hasNode(Snapshot state, StartedRestore started) {
    return state.nodes().contains(new NodeId(started.getNodeId()));
  }

  private static List<Change> store(Snapshot state, List<StartedRestore> started) {
    BackupPlan plan = BackupCatalog.plan(state);
    if (!state.has(ClusterFeature.DATA_SAFETY) || plan.getStartedRestoresList().equals(started)) {
      return List.of();
    }
    return List.of(
        BackupCatalog.put(plan.toBuilder().clearStartedRestores().addAllStartedRestores(started)));
  }

  /** Returns the unfinished restores. The snapshot's ID is empty if it is no longer known. */
  static List<StartedRestore> all(Snapshot state) {
    List<StartedRestore> recorded = recorded(state).toList();
    Map<String, List<StartedRestore>> byName =
        recorded.stream().collect(Collectors.groupingBy(StartedRestore::getName));
    List<StartedRestore> unrecorded =
        holds(state)
            .filter(hold -> hasNode(state, hold))
            .filter(hold ->
                byName.getOrDefault(hold.getName(), List.of()).stream()
                    .noneMatch(one -> concerns(state, one, hold.getName(), hold.getNodeId())))
            .toList();
    return Stream.concat(recorded.stream(), fromOperations(state, unrecorded)).toList();
  }

  /** Returns the IDs of the backups that the unfinished restores need. */
  static List<String> backups(Snapshot state) {
    return all(state).stream()
        .flatMap(started -> backupOf(state, started).stream())
        .map(StoredBackup::getId)
        .toList();
  }

  /**
   * Returns the oldest backup that lists the restore's snapshot. That backup took it; a later one
   * that fails for the volume only lists it again.
   */
  private static Optional<StoredBackup> backupOf(Snapshot state, StartedRestore started) {
    return BackupCatalog.stored(state).reversed().stream()
        .filter(
            backup -> BackupRetention.snapshots(backup).anyMatch(started.getSnapshotId()::equals))
        .findFirst();
  }

  private static Stream<StartedRestore> recorded(Snapshot state) {
    List<StartedRestore> stored = BackupCatalog.plan(state).getStartedRestoresList();
    if (stored.isEmpty()) {
      return Stream.empty();
    }
    Set<String> snapshots =
        BackupCatalog.stored(state).stream()
            .flatMap(BackupRetention::snapshots)
            .collect(Collectors.toSet());
    Set<StartedRestore> holds = holds(state).collect(Collectors.toSet());
    return stored.stream()
        .filter(one -> snapshots.contains(one.getSnapshotId()) && !hasEnded(state, one, holds));
  }

  private static boolean hasEnded(
      Snapshot state, StartedRestore started, Set<StartedRestore> holds) {
    if (started.getHeld() && hasNode(state, started)) {
      return !holds.contains(hold(started.getName(), started.getNodeId()));
    }
    long forgottenAt = BackupCatalog.plan(state).getForgottenVolumesOrDefault(started.getName(), 0);
    return forgottenAt >= started.getIndex()
        || BackupCatalog.stored(state).stream()
            .anyMatch(backup -> backup.getIndex() > started.getIndex() && saves(backup, started));
  }

  private static boolean saves(StoredBackup backup, StartedRestore started) {
    List<VolumeBackup> copies =
        backup.getVolumesList().stream()
            .filter(copy -> copy.getName().equals(started.getName()))
            .toList();
    return copies.stream()
        .filter(copy -> copies.size() == 1 || copy.getNodeId().equals(started.getNodeId()))
        .anyMatch(
            copy -> copy.hasSnapshot() && copy.getError().isEmpty() && !copy.getLacksEarlierData());
  }

  /** Returns the name and the node of each copy whose tasks wait for an install. */
  private static Stream<StartedRestore> holds(Snapshot state) {
    return Stream.concat(
        UnfinishedInstalls.all(state).map(one -> hold(one.getName(), one.getNodeId())),
        HeldPaths.all(state)
            .filter(one -> one.getReason() == HeldPath.Reason.UNFINISHED)
            .map(one -> hold(one.getPath(), one.getNodeId())));
  }

  private static StartedRestore hold(String name, String node) {
    return StartedRestore.newBuilder().setName(name).setNodeId(node).build();
  }

  /**
   * Below feature level 12, only a restore's operation has its snapshots. A host path may also wait
   * after the restore of a state file, which has chosen no backup.
   */
  private static Stream<StartedRestore> fromOperations(Snapshot state, List<StartedRestore> holds) {
    Map<StartedRestore, String> snapshots = new HashMap<>();
    BackupCatalog.operations(state)
        .flatMap(operation -> operation.getWork().getRestoresList().stream())
        .filter(VolumeRestore::hasBackup)
        .forEach(one ->
            snapshots.putIfAbsent(
                hold(one.getName(), one.getNodeId()), one.getBackup().getSnapshot().getId()));
    return holds.stream()
        .filter(hold ->
            snapshots.containsKey(hold)
                || TaskData.named(hold.getName()) instanceof TaskData.Volume)
        .map(hold -> hold.toBuilder().setSnapshotId(snapshots.getOrDefault(hold, "")).build());
  }
}
