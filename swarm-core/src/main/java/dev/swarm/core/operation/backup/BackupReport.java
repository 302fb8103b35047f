package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.BackupSummary;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes backups for clients, without credentials or keys. */
public final class BackupReport {
  private BackupReport() {}

  public static BackupOperation shown(BackupOperation operation) {
    return operation.toBuilder()
        .setIncomplete(!BackupSteps.incompleteness(operation.getWork()).isEmpty())
        .clearWork()
        .build();
  }

  /**
   * Returns the settings, the backups, and each volume's last backup. If {@code volume} is not
   * empty, lists all backups of that volume instead of each volume's last one.
   */
  public static BackupStatus status(Snapshot state, String volume) {
    BackupStatus.Builder status = BackupStatus.newBuilder();
    BackupCatalog.operations(state)
        .findFirst()
        .map(BackupReport::shown)
        .ifPresent(status::setOperation);
    BackupPlan plan = BackupCatalog.plan(state);
    if (!plan.getEnabled()) {
      return status.build();
    }
    status.setSettings(plan.getTarget().getSettings().toBuilder().clearCredentials());
    BackupControl.due(state).map(Durations::toWire).ifPresent(status::setNextAt);
    BackupCatalog.stored(state).stream()
        .filter(StoredBackup::hasState)
        .map(backup ->
            summary(backup).toBuilder()
                .setEarlierRepository(BackupHistory.earlierRepository(state, backup)))
        .forEach(status::addBackups);
    Map<String, List<VolumeBackup>> snapshots = BackupHistory.snapshots(state);
    return status
        .addAllVolumes(
            volume.isEmpty()
                ? lastOfEach(state, snapshots)
                : snapshots.getOrDefault(PathCoverage.nameInBackups(state, volume), List.of()))
        .addAllNotCovered(BackupGaps.of(state))
        .build();
  }

  /** Like {@link #status}, for a state from a repository. Such a state has nothing scheduled. */
  public static BackupStatus ofSaved(Snapshot saved, String volume) {
    BackupStatus status = status(saved, volume);
    return status.toBuilder()
        .clearOperation()
        .clearNextAt()
        .setSettings(
            BackupSettings.newBuilder().setRepository(status.getSettings().getRepository()))
        .build();
  }

  /** Returns the last backup of each volume and host path that backups include, by stack. */
  public static Map<String, List<VolumeBackup>> byStack(Snapshot state) {
    Map<String, List<VolumeBackup>> stacks = new HashMap<>();
    for (VolumeBackup last : status(state, "").getVolumesList()) {
      if (!last.getNodeId().isEmpty()) {
        stacksOf(state, last)
            .forEach(stack -> stacks.computeIfAbsent(stack, key -> new ArrayList<>()).add(last));
      }
    }
    return stacks;
  }

  private static List<String> stacksOf(Snapshot state, VolumeBackup saved) {
    return switch (TaskData.named(saved.getName())) {
      case TaskData.HostPath _ -> saved.getStacksList();
      case TaskData.Volume(String volume) -> StackVolumes.stacksOf(state, volume);
    };
  }

  /** Returns the existing volumes that the last backup failed to save. */
  public static List<VolumeBackup> failures(Snapshot state) {
    List<VolumeBackup> failed =
        BackupCatalog.latest(state).stream()
            .flatMap(latest -> latest.getVolumesList().stream())
            .filter(volume -> !volume.getError().isEmpty())
            .toList();
    if (failed.isEmpty()) {
      return failed;
    }
    List<PathCopy> paths = PathCoverage.covered(state);
    return failed.stream().filter(volume -> exists(state, paths, volume)).toList();
  }

  private static boolean exists(Snapshot state, List<PathCopy> paths, VolumeBackup volume) {
    return switch (TaskData.named(volume.getName())) {
      case TaskData.HostPath _ -> paths.stream().anyMatch(copy -> copy.is(volume));
      case TaskData.Volume(String name) ->
          Volumes.find(state, name, new NodeId(volume.getNodeId())).isPresent();
    };
  }

  private static List<VolumeBackup> lastOfEach(
      Snapshot state, Map<String, List<VolumeBackup>> snapshots) {
    Map<String, List<VolumeBackup>> attempts =
        BackupCatalog.latest(state).stream()
            .flatMap(latest -> latest.getVolumesList().stream())
            .collect(Collectors.groupingBy(VolumeBackup::getName));
    List<VolumeBackup> volumes = new ArrayList<>();
    for (VolumeBackup now : BackupCoverage.wanted(state)) {
      VolumeBackup last = lastAttempt(state, now, attempts, snapshots);
      if (last.getMode() != Mode.OFF) {
        volumes.add(
            last.toBuilder().setNodeId(now.getNodeId()).setNodeName(now.getNodeName()).build());
      }
    }
    List<String> paths = PathCoverage.all(state).stream().map(PathCopy::path).toList();
    snapshots.forEach((name, saved) -> {
      if (Volumes.named(state, name).isEmpty() && !paths.contains(name)) {
        VolumeBackup last =
            saved.stream().filter(one -> !one.getRejected()).findFirst().orElse(saved.getFirst());
        volumes.add(last.toBuilder().clearNodeId().clearNodeName().build());
      }
    });
    return volumes;
  }

  /**
   * Returns the copy's entry in the last backup, or else its last snapshot. If it has neither,
   * returns {@code now}, which describes the copy without a snapshot.
   */
  private static VolumeBackup lastAttempt(
      Snapshot state,
      VolumeBackup now,
      Map<String, List<VolumeBackup>> attempts,
      Map<String, List<VolumeBackup>> snapshots) {
    Optional<VolumeBackup> attempt = BackupCatalog.lastOf(now, attempts);
    if (attempt.isPresent()
        && !BackupCatalog.isRejected(BackupCatalog.plan(state), attempt.get())) {
      return attempt.get();
    }
    Optional<VolumeBackup> snapshot = BackupCatalog.lastOf(now, snapshots);
    if (snapshot.isPresent()) {
      return snapshot.get();
    }
    return beforeRestore(state, now, snapshots).orElse(now);
  }

  /**
   * Returns a host path's last snapshot if a restore has since moved the path to the node of {@code
   * now}. Unlike a volume, a host path has no data ID by which its snapshots follow it.
   */
  static Optional<VolumeBackup> beforeRestore(
      Snapshot state, VolumeBackup now, Map<String, List<VolumeBackup>> snapshots) {
    return snapshots.getOrDefault(now.getName(), List.of()).stream()
        .filter(saved -> !saved.getRejected())
        .findFirst()
        .filter(saved ->
            TaskData.named(saved.getName()) instanceof TaskData.HostPath
                && PathRestores.home(state, saved).value().equals(now.getNodeId()));
  }

  static BackupSummary summary(StoredBackup backup) {
    List<VolumeBackup> volumes =
        backup.getVolumesList().stream().filter(volume -> volume.getMode() != Mode.OFF).toList();
    List<ResticSnapshot> snapshots =
        Stream.concat(Stream.of(backup.getState()), volumes.stream().map(VolumeBackup::getSnapshot))
            .toList();
    return BackupSummary.newBuilder()
        .setTakenAt(backup.getTakenAt())
        .setVolumes(volumes.size())
        .setFailedVolumes(
            (int) volumes.stream().filter(volume -> !volume.getError().isEmpty()).count())
        .setSizeBytes(snapshots.stream().mapToLong(ResticSnapshot::getSizeBytes).sum())
        .setAddedBytes(snapshots.stream().mapToLong(ResticSnapshot::getAddedBytes).sum())
        .build();
  }
}
