package dev.swarm.core.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.VolumeIndex;
import dev.swarm.core.store.VolumeNames;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Looks up the recorded copies of named volumes. There are none below {@link
 * dev.swarm.core.model.FeatureLevel#VOLUMES}. A copy may be on a node that was removed.
 */
public final class Volumes {
  private Volumes() {}

  /** Returns all copies, sorted by name and then by node name. */
  public static List<NodeVolume> all(Snapshot snapshot) {
    return snapshot.table(StoredKinds.VOLUMES).stream()
        .sorted(
            Comparator.comparing(NodeVolume::name)
                .thenComparing(copy -> snapshot.nodeName(copy.node()))
                .thenComparing(NodeVolume::node))
        .toList();
  }

  public static List<NodeVolume> named(Snapshot snapshot, String name) {
    return VolumeIndex.members(
        snapshot.volumeIndex().byName(), name, snapshot.table(StoredKinds.VOLUMES));
  }

  public static List<NodeVolume> on(Snapshot snapshot, NodeId node) {
    return VolumeIndex.members(
        snapshot.volumeIndex().byNode(), node, snapshot.table(StoredKinds.VOLUMES));
  }

  public static Optional<NodeVolume> find(Snapshot snapshot, String name, NodeId node) {
    return snapshot.table(StoredKinds.VOLUMES).find(NodeVolume.id(name, node));
  }

  /** Returns the replicas whose latest data is in the copy. Global services have no such record. */
  public static List<VolumeWriter> writers(Snapshot snapshot, NodeVolume copy) {
    return VolumeIndex.members(
        snapshot.volumeIndex().writers(), copy.id(), snapshot.table(StoredKinds.VOLUME_WRITERS));
  }

  /** Returns the existing services that have written the copy and still mount its volume. */
  public static List<Service> services(Snapshot snapshot, NodeVolume copy) {
    return copy.services().stream()
        .flatMap(name -> snapshot.serviceNamed(name).stream())
        .filter(service -> VolumeNames.mayWrite(service, copy.name()))
        .toList();
  }

  /** Returns the node's tasks that mount the volume, even read-only, and have not ended. */
  public static List<Task> tasksUsing(Snapshot snapshot, String name, NodeId id) {
    Node node = snapshot.nodes().get(id);
    return snapshot
        .tasksOnInOrder(id)
        .filter(Task::occupiesNode)
        .filter(task -> VolumeNames.mounted(task.template(), task.slot(), node).contains(name))
        .toList();
  }

  /** Whether no task may use the copy, because of a move's last pass or an export. */
  public static boolean isFrozen(Snapshot snapshot, String name, NodeId node) {
    Table<String, VolumeOperation> operations = snapshot.table(StoredKinds.VOLUME_OPERATIONS);
    return !operations.isEmpty()
        && operations.stream()
            .anyMatch(
                one ->
                    one.phase() == Phase.FROZEN
                        && one.source().equals(node)
                        && one.volumes().contains(name));
  }

  /** Whether the node reports that the volume's data is not on the node's own disk. */
  public static boolean isShared(Snapshot snapshot, String name, NodeId id) {
    Node node = snapshot.nodes().get(id);
    return node != null && Storage.isShared(node.description(), name);
  }
}
