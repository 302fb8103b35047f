package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.VolumeRestore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Stops the tasks that use a restore's volumes, before the nodes install the data. */
final class RestoreFreeze {
  private RestoreFreeze() {}

  /** Returns what has changed during the download, so that the restore cannot continue. */
  static Optional<String> obstacle(Snapshot state, VolumeRestore restore) {
    NodeId[] nodes = nodes(state, restore).toArray(NodeId[]::new);
    Optional<String> busy = VolumeControl.busy(state, List.of(restore.getName()), nodes);
    if (busy.isPresent()) {
      return busy;
    }
    Optional<String> drained = drained(state, restore);
    if (drained.isPresent()) {
      return drained;
    }
    if (hasMoved(state, restore)) {
      return Optional.of("the volume has changed its node meanwhile; try again");
    }
    return Optional.empty();
  }

  /** Tasks do not wait for data on a drained node, so they would start without it. */
  static Optional<String> drained(Snapshot state, VolumeRestore restore) {
    Node node = state.nodes().get(new NodeId(restore.getNodeId()));
    if (node == null || !node.isDrained() || Volumes.users(state, restore.getName()).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "node %s is drained; make it active, or choose another node".formatted(node.name()));
  }

  /** A wait may have ended during the download, so that the tasks have started on a third node. */
  private static boolean hasMoved(Snapshot state, VolumeRestore restore) {
    return Volumes.isSingle(state, restore.getName())
        && RestoredCopies.recordedSource(state, restore)
            .filter(copy -> copy.isLatest() || copy.state() == NodeVolume.State.FOUND)
            .isEmpty()
        && Volumes.named(state, restore.getName()).stream()
            .anyMatch(copy -> copy.isLatest() && !copy.node().value().equals(restore.getNodeId()));
  }

  private static List<NodeId> nodes(Snapshot state, VolumeRestore restore) {
    return Stream.of(restore.getNodeId(), restore.getSourceNodeId())
        .distinct()
        .map(NodeId::new)
        .filter(node -> !VolumeRestores.isLost(state, node))
        .toList();
  }

  static List<Change> begin(Snapshot state, String operation, List<VolumeRestore> restores) {
    List<Change> changes = new ArrayList<>(UnfinishedInstalls.forgetRemovedNodes(state));
    if (restores.size() > 1 || waitsAfterFailure(state, restores.getFirst())) {
      changes.addAll(beginInstalls(state, restores));
    }
    Map<NodeId, List<String>> frozen = new LinkedHashMap<>();
    for (VolumeRestore restore : restores) {
      if (TaskData.named(restore.getName()) instanceof TaskData.HostPath) {
        changes.addAll(PathRestores.begin(state, restore));
      }
      for (NodeId node : nodes(state, restore)) {
        frozen.computeIfAbsent(node, key -> new ArrayList<>()).add(restore.getName());
      }
    }
    frozen.forEach((node, names) -> changes.add(freeze(operation, node, names)));
    return changes;
  }

  private static Change freeze(String operation, NodeId node, List<String> names) {
    String id = operation + "/" + node.value();
    return new Change.Put<>(
        StoredKinds.VOLUME_OPERATIONS,
        VolumeOperation.of(id, names, node, NodeId.NONE, VolumeOperation.Phase.FROZEN));
  }

  /**
   * A failure releases the tasks of a single volume without a group: it cannot disagree with
   * another, and its tasks wait if it is missing. A per-node volume's tasks would start empty.
   */
  private static boolean waitsAfterFailure(Snapshot state, VolumeRestore restore) {
    Optional<NodeVolume> source = RestoredCopies.recordedSource(state, restore);
    if (source.isEmpty()) {
      return false;
    }
    return BackupCoverage.group(state, source.get()).volumes().size() > 1
        || !Volumes.isSingle(state, restore.getName());
  }

  private static List<Change> beginInstalls(Snapshot state, List<VolumeRestore> restores) {
    List<VolumeRestore> installs =
        restores.stream()
            .filter(restore ->
                restore.hasBackup() && TaskData.named(restore.getName()) instanceof TaskData.Volume)
            .toList();
    List<Change> changes = new ArrayList<>();
    for (VolumeRestore restore : installs) {
      List<String> group =
          installs.stream()
              .filter(other -> other.getNodeId().equals(restore.getNodeId()))
              .map(VolumeRestore::getName)
              .toList();
      changes.add(UnfinishedInstalls.begin(state, restore, group));
    }
    return changes;
  }
}
