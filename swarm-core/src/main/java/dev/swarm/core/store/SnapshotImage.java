package dev.swarm.core.store;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Secret;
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
 */
public record SnapshotImage(
    long index,
    Instant at,
    Optional<Cluster> cluster,
    List<Node> nodes,
    List<Service> services,
    List<Task> tasks,
    List<SlotHistory> slots,
    List<Network> networks,
    List<Secret> secrets,
    List<Config> configs,
    List<NodeHistory> failures,
    List<Cursor> cursors,
    List<Network> removed,
    List<Invitation> invitations,
    Rotation rotation,
    List<VolumeNode> volumeNodes,
    List<StackRevision> stackRevisions) {

  public SnapshotImage(
      long index,
      Instant at,
      Optional<Cluster> cluster,
      List<Node> nodes,
      List<Service> services,
      List<Task> tasks,
      List<SlotHistory> slots,
      List<Network> networks,
      List<Secret> secrets,
      List<Config> configs,
      List<NodeHistory> failures,
      List<Cursor> cursors,
      List<Network> removed,
      List<Invitation> invitations,
      Rotation rotation) {
    this(
        index,
        at,
        cluster,
        nodes,
        services,
        tasks,
        slots,
        networks,
        secrets,
        configs,
        failures,
        cursors,
        removed,
        invitations,
        rotation,
        List.of(),
        List.of());
  }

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
}
