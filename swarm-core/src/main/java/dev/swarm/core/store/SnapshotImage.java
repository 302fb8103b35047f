package dev.swarm.core.store;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.v1.StackRevision;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The contents of a Raft snapshot: all cluster objects, plus state that cannot be derived from
 * them, such as restart times and IP allocation cursors. Indexes are not stored.
 *
 * @param objects the objects of every {@link StoredKind}; loading keeps their versions
 */
public record SnapshotImage(
    long index,
    Instant at,
    Optional<Cluster> cluster,
    List<Node> nodes,
    List<Service> services,
    List<Task> tasks,
    List<SlotHistory> slots,
    List<Change.Put<?>> objects,
    List<NodeHistory> failures,
    List<Cursor> cursors,
    List<Network> removed,
    Rotation rotation,
    List<VolumeNode> volumeNodes,
    List<StackRevision> stackRevisions) {

  /** The node that last held a service replica's local volume. */
  public record VolumeNode(ServiceId service, Slot slot, NodeId node) {}

  /** The tasks of one replica slot, oldest first, and its restart times. */
  public record SlotHistory(ServiceId service, Slot slot, SlotTasks tasks) {}

  /** The recent task failures on one node. */
  public record NodeHistory(NodeId node, List<NodeTasks.Failure> failures) {}

  /** The allocation cursor of a network: its most recently allocated address. */
  public record Cursor(String network, String last) {}

  /** Rebuilds the in-memory snapshot, including its indexes. */
  public Snapshot toSnapshot() {
    return new SnapshotEditor(Snapshot.EMPTY, index, at).restore(this);
  }

  /** Like {@link #toSnapshot}, and records the volumes that the task history shows. */
  public Snapshot toSnapshotWithVolumes() {
    return new SnapshotEditor(toSnapshot(), index, at).recordVolumes();
  }
}
