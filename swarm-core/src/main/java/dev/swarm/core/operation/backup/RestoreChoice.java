package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.VolumeBackup;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot that a restore has chosen, with the copy that it replaces ({@code source}), that
 * copy's node ({@code home}), and the data that belongs with it ({@code group}).
 */
record RestoreChoice(
    String name, VolumeBackup backup, Optional<NodeVolume> source, NodeId home, DataGroup group) {
  /** Whether the swarm still has a record of the data. */
  boolean isRecorded() {
    return source.isPresent() || !group.paths().isEmpty();
  }

  static RestoreChoice of(Snapshot state, VolumeBackup saved) {
    String name = StackVolumes.presentName(state, saved.getName());
    Optional<NodeVolume> source = findSource(state, saved.toBuilder().setName(name).build());
    NodeId home =
        switch (TaskData.named(name)) {
          case TaskData.HostPath _ -> PathRestores.home(state, saved);
          case TaskData.Volume _ ->
              source.map(NodeVolume::node).orElse(new NodeId(saved.getNodeId()));
        };
    return new RestoreChoice(name, saved, source, home, PathRestores.group(state, name, home));
  }

  private static Optional<NodeVolume> findSource(Snapshot state, VolumeBackup backup) {
    List<NodeVolume> copies = Volumes.withData(state, backup.getName());
    for (NodeVolume copy : copies) {
      if (BackupCatalog.isSameCopy(backup, BackupCoverage.describe(state, copy))) {
        return Optional.of(copy);
      }
    }
    if (copies.size() == 1 && Volumes.isSingle(state, backup.getName())) {
      return Optional.of(copies.getFirst());
    }
    return copies.stream()
        .filter(copy -> copy.node().value().equals(backup.getNodeId()))
        .findFirst();
  }
}
