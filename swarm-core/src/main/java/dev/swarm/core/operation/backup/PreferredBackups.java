package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.StartedRestore;
import dev.swarm.v1.VolumeBackup;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the snapshot that a restore uses for a copy if the request names no date. That is the
 * copy's last snapshot, unless the copy or a member of its group has an unfinished restore, or has
 * lost data.
 */
final class PreferredBackups {
  private final Snapshot state;
  private final List<StartedRestore> unfinished;

  /** Empty if each copy's last snapshot is the preferred one. */
  private final Optional<BackupChooser> chooser;

  PreferredBackups(Snapshot state) {
    this.state = state;
    unfinished = RepeatedRestores.all(state);
    boolean hasLoss =
        BackupHistory.backups(state).stream()
            .flatMap(backup -> backup.getVolumesList().stream())
            .anyMatch(saved -> saved.getLacksEarlierData() || saved.getRejected());
    chooser =
        (hasLoss || !unfinished.isEmpty())
            ? Optional.of(new BackupChooser(state))
            : Optional.empty();
  }

  /** Returns the snapshot that a restore of the swarm uses in place of the copy's last one. */
  VolumeBackup forCopy(NodeVolume copy, VolumeBackup last) {
    if (chooser.isEmpty()) {
      return last;
    }
    DataGroup group =
        DataGroup.of(state, List.of(copy.name()), copy.node(), PathCoverage.on(state, copy.node()));
    return choose(chooser.get(), copy, last, group.names());
  }

  /**
   * Like {@link #forCopy}, for a restore of one volume. The volume's group counts only if its node
   * is lost, because only then is the whole group restored.
   */
  VolumeBackup forRestore(VolumeBackup last) {
    if (chooser.isEmpty()) {
      return last;
    }
    RestoreChoice choice = RestoreChoice.of(state, last);
    Stream<String> group =
        VolumeRestores.isLost(state, choice.home()) ? choice.group().names() : Stream.empty();
    return choose(chooser.get(), copyOn(choice.name(), choice.home()), last, group);
  }

  private NodeVolume copyOn(String name, NodeId node) {
    return Volumes.find(state, name, node).orElse(NodeVolume.of(name, node));
  }

  /**
   * Returns the copy's snapshot from the oldest backup that any member of its group needs, because
   * the group's data must be from one instant.
   */
  private VolumeBackup choose(
      BackupChooser backups, NodeVolume copy, VolumeBackup last, Stream<String> group) {
    Optional<VolumeBackup> repeated = repeated(backups, copy);
    if (repeated.isPresent()) {
      return repeated.get();
    }
    Stream<VolumeBackup> ofGroup =
        group.map(name -> copyOn(name, copy.node())).flatMap(one -> earlier(backups, one).stream());
    VolumeBackup saved =
        Stream.concat(backups.goodBefore(last).stream(), ofGroup)
            .min(Comparator.comparingLong(backups::indexOf))
            .filter(oldest -> backups.indexOf(oldest) < backups.indexOf(last))
            .flatMap(oldest -> backups.savedWith(oldest, copy))
            .orElse(last);
    return backups.goodBefore(saved).orElse(saved);
  }

  private Optional<VolumeBackup> earlier(BackupChooser backups, NodeVolume copy) {
    Optional<VolumeBackup> repeated = repeated(backups, copy);
    if (repeated.isPresent()) {
      return repeated;
    }
    return backups.lastOf(copy).filter(last -> !last.getByDefault()).flatMap(backups::goodBefore);
  }

  private Optional<VolumeBackup> repeated(BackupChooser backups, NodeVolume copy) {
    return unfinished.stream()
        .filter(one -> RepeatedRestores.concerns(state, one, copy.name(), copy.node().value()))
        .flatMap(one -> backups.snapshotOf(one).stream())
        .findFirst();
  }
}
