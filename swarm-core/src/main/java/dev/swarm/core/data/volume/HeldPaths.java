package dev.swarm.core.data.volume;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.BackupPathsLabel;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.VolumeNodes;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.VolumeBackup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tracks the host paths that no task may use on a node, because of a backup or a restore. */
public final class HeldPaths {
  private static final TableIndex<BackupObject, Boolean> HELD_PATHS =
      TableIndex.where(object -> object.data().hasHeldPath());

  private HeldPaths() {}

  public static Stream<HeldPath> all(Snapshot state) {
    return state
        .table(StoredKinds.BACKUPS)
        .in(HELD_PATHS, true)
        .sorted(Comparator.comparing(BackupObject::id))
        .map(object -> object.data().getHeldPath());
  }

  public static Stream<HeldPath> on(Snapshot state, NodeId node) {
    return all(state).filter(held -> held.getNodeId().equals(node.value()));
  }

  /** Returns the status of a task that must wait for a path on the node, which may be removed. */
  public static Optional<String> waitReason(Snapshot state, Task task, NodeId node) {
    for (HostPathMount mount : HostData.mounts(task.template().spec()).toList()) {
      Optional<String> why = frozen(state, mount, node);
      if (why.isEmpty()) {
        why = obstacle(state, mount, node);
      }
      if (why.isPresent()) {
        return Optional.of(VolumeNodes.WAITING + state.nodeName(node) + ", where " + why.get());
      }
    }
    return Optional.empty();
  }

  private static Optional<String> frozen(Snapshot state, HostPathMount mount, NodeId node) {
    return state.table(StoredKinds.VOLUME_OPERATIONS).stream()
        .filter(one -> one.source().equals(node) && one.phase() == VolumeOperation.Phase.FROZEN)
        .flatMap(one -> one.volumes().stream())
        .filter(
            name -> TaskData.named(name) instanceof TaskData.HostPath && HostData.uses(mount, name))
        .min(Comparator.naturalOrder())
        .map("host path %s is being backed up or restored"::formatted);
  }

  /** Returns why tasks must not use the node's files in a path, followed by the remedy. */
  public static Optional<String> obstacle(Snapshot state, String path, NodeId node) {
    return obstacle(state, new HostPathMount(path, true, false), node);
  }

  private static Optional<String> obstacle(Snapshot state, HostPathMount mount, NodeId node) {
    return on(state, node)
        .filter(held -> HostPaths.concerns(held, mount))
        .findFirst()
        .map(held -> explain(state, held));
  }

  private static String explain(Snapshot state, HeldPath held) {
    String path = held.getPath();
    String node = NodeNames.argument(state, new NodeId(held.getNodeId()));
    return switch (held.getReason()) {
      case UNFINISHED, UNRECOGNIZED ->
          "the restore of host path %s is unfinished".formatted(path)
              + VolumeRemedy.REPEAT_RESTORE.suffix(path, node);
      case NOT_RESTORED ->
          "host path %s was not restored".formatted(path)
              + (held.getSuccessorNodeId().isEmpty()
                      ? VolumeRemedy.FILL_PATH
                      : VolumeRemedy.REUSE_PATH)
                  .suffix(path, node);
      case SUPERSEDED, LEFT_BEHIND ->
          "host path %s is superseded by another node's".formatted(path)
              + VolumeRemedy.REUSE_PATH.suffix(path, node);
    };
  }

  /**
   * Returns the change that keeps tasks from using the path on {@code node}. Storing it also ties
   * to {@code node} the services that used the path on {@code former}. If no services move, pass
   * the same node twice.
   */
  public static Change begin(String path, NodeId former, NodeId node, HeldPath.Reason reason) {
    return put(
        HeldPath.newBuilder()
            .setPath(path)
            .setNodeId(node.value())
            .setFormerNodeId(former.value())
            .setReason(reason));
  }

  /**
   * Returns the change that keeps tasks from using the path on {@code node}, after its services
   * have moved to {@code successor}.
   */
  public static Change leave(String path, NodeId node, NodeId successor, HeldPath.Reason reason) {
    return put(
        HeldPath.newBuilder()
            .setPath(path)
            .setNodeId(node.value())
            .setFormerNodeId(node.value())
            .setSuccessorNodeId(successor.value())
            .setReason(reason));
  }

  private static Change put(HeldPath.Builder held) {
    return new Change.Put<>(
        StoredKinds.BACKUPS,
        new BackupObject(Meta.NONE, BackupData.newBuilder().setHeldPath(held).build()));
  }

  /**
   * Handles a service that a restore of the swarm finds running on another node than the backup
   * records. Returns a conflict for each data path that the service writes on {@code node}, because
   * the files there may be newer than the backup.
   */
  public static List<Change> foundOn(Snapshot state, Service service, NodeId node) {
    List<HostPathMount> tied = HostPathMount.of(service.spec());
    NodeId home = VolumeNodes.ofHostPaths(state, service.id(), new Slot.Replica(1)).orElse(node);
    if (home.equals(node)) {
      return List.of();
    }
    List<Change> holds = new ArrayList<>();
    for (HostPathMount mount : HostData.mounts(service.spec().getTask()).toList()) {
      if (!mount.writes() || isRecordedOn(state, mount.path(), node)) {
        continue;
      }
      boolean isData =
          BackupPathsLabel.of(service.spec(), mount)
              .map(mode -> mode != VolumeBackup.Mode.OFF)
              .orElse(tied.contains(mount));
      if (isData) {
        holds.add(leave(mount.path(), node, home, HeldPath.Reason.SUPERSEDED));
      }
    }
    return holds;
  }

  private static boolean isRecordedOn(Snapshot state, String path, NodeId node) {
    return state.services().stream()
        .filter(service -> HostData.uses(service.spec().getTask(), path))
        .anyMatch(service ->
            service.mode().isGlobal()
                || state.volumeNodes().getOrDefault(service.id(), Table.empty()).stream()
                    .anyMatch(node::equals));
  }

  public static Change end(String path, NodeId node) {
    return new Change.Remove(StoredKinds.BACKUPS, BackupObject.heldPathId(path, node));
  }

  static Stream<NodeId> changedNodes(Delta delta) {
    return delta.of(StoredKinds.BACKUPS).stream()
        .map(changed -> changed.latest().data())
        .filter(BackupData::hasHeldPath)
        .map(data -> new NodeId(data.getHeldPath().getNodeId()));
  }
}
