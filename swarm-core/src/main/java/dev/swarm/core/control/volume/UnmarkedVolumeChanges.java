package dev.swarm.core.control.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.UnmarkedVolumes;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.VolumeInventory;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the changes that record a node's {@link UnmarkedVolumes}. */
final class UnmarkedVolumeChanges {
  /** Keeps the changes within one Raft entry. */
  private static final int REMOVALS_MAX = 100;

  private UnmarkedVolumeChanges() {}

  static List<Change> of(Snapshot snapshot, NodeId node, VolumeInventory inventory) {
    if (!snapshot.has(ClusterFeature.DATA_SAFETY)) {
      return List.of();
    }
    Optional<UnmarkedVolumes> old = snapshot.table(StoredKinds.UNMARKED_VOLUMES).find(node.value());
    if (!inventory.hasUnmarked()) {
      return old.stream().map(UnmarkedVolumeChanges::remove).toList();
    }
    List<String> names =
        inventory.getUnmarked().getNamesList().stream()
            .filter(name -> VolumeProtocol.nameProblem(name).isEmpty())
            .toList();
    if (old.filter(stored -> stored.names().equals(names)).isPresent()) {
      return List.of();
    }
    Change put =
        new Change.Put<>(StoredKinds.UNMARKED_VOLUMES, new UnmarkedVolumes(node, Meta.NONE, names));
    return old.isPresent()
        ? List.of(put)
        : Stream.concat(Stream.of(put), forgetRemovedNodes(snapshot)).toList();
  }

  /**
   * Removes some records of nodes that are no longer in the swarm. Doing this with each new record
   * limits the table, however those nodes have left.
   */
  private static Stream<Change> forgetRemovedNodes(Snapshot snapshot) {
    return snapshot.table(StoredKinds.UNMARKED_VOLUMES).stream()
        .filter(stored -> !snapshot.nodes().contains(stored.node()))
        .sorted(Comparator.comparing(UnmarkedVolumes::id))
        .limit(REMOVALS_MAX)
        .map(UnmarkedVolumeChanges::remove);
  }

  private static Change remove(UnmarkedVolumes stored) {
    return new Change.Remove(StoredKinds.UNMARKED_VOLUMES, stored.id());
  }
}
