package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.VolumeBackup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The data that the swarm loses with a node.
 *
 * @param restores one backup for each group of volumes and host paths; its restore brings the rest
 *     of the group along
 * @param otherCopies the copies of its volumes on other nodes, which may be newer than a backup
 * @param unrestorable the volumes and host paths that have no backup, or also have a current copy
 *     on another node, which a restore would revert
 */
public record NodeData(
    List<VolumeBackup> restores, List<NodeVolume> otherCopies, List<String> unrestorable) {

  public static NodeData of(Snapshot state, NodeId node) {
    List<PathCopy> paths = PathCoverage.all(state);
    List<String> names = names(state, node, paths);
    List<NodeVolume> otherCopies =
        names.stream().flatMap(name -> otherCopy(state, name, node).stream()).toList();

    List<VolumeBackup> restores = new ArrayList<>();
    List<String> unrestorable = new ArrayList<>();
    Set<String> restored = new HashSet<>();
    for (String name : names) {
      if (otherCopies.stream().anyMatch(copy -> copy.name().equals(name))) {
        continue;
      }
      Optional<VolumeBackup> backup =
          BackupCatalog.plan(state).getEnabled() && isOnlyCopy(state, name, paths)
              ? BackupCatalog.lastGood(state, name)
              : Optional.empty();
      if (backup.isEmpty()) {
        unrestorable.add(name);
      } else if (!restored.contains(name)) {
        restores.add(backup.get());
        PathRestores.group(state, name, node).names().forEach(restored::add);
      }
    }
    return new NodeData(restores, otherCopies, unrestorable);
  }

  public boolean isEmpty() {
    return restores.isEmpty() && otherCopies.isEmpty() && unrestorable.isEmpty();
  }

  private static List<String> names(Snapshot state, NodeId node, List<PathCopy> paths) {
    return Stream.concat(
            Volumes.on(state, node).stream()
                .filter(copy -> copy.isLatest() && !Volumes.isShared(state, copy.name(), node))
                .filter(copy -> PathCoverage.boundPath(state, copy).isEmpty())
                .map(NodeVolume::name),
            paths.stream()
                .filter(copy -> copy.node().equals(node) && (copy.isSaved() || copy.needed()))
                .map(PathCopy::path))
        .distinct()
        .sorted()
        .toList();
  }

  private static Optional<NodeVolume> otherCopy(Snapshot state, String name, NodeId node) {
    return VolumeConflict.of(state, name).stream()
        .filter(conflict -> conflict.first().node().equals(node) && conflict.mayBeRealData(state))
        .map(VolumeConflict::found)
        .filter(found -> !state.down().contains(found.node()))
        .findFirst();
  }

  private static boolean isOnlyCopy(Snapshot state, String name, List<PathCopy> paths) {
    return switch (TaskData.named(name)) {
      case TaskData.HostPath(String path) ->
          paths.stream().filter(copy -> copy.path().equals(path)).count() == 1;
      case TaskData.Volume(String volume) ->
          Volumes.isSingle(state, volume) && Volumes.withData(state, volume).size() == 1;
    };
  }
}
