package dev.swarm.core.volume;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.UnfinishedInstall;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tracks the copies that a restore may have replaced without the rest of their group. No task, move
 * or backup uses such a copy. The record is stored before the node may install anything, and only a
 * complete install or the operator removes it, so it does not matter how a restore fails.
 */
public final class UnfinishedInstalls {
  private UnfinishedInstalls() {}

  public static Optional<UnfinishedInstall> find(Snapshot state, String name, NodeId node) {
    return state
        .table(StoredKinds.BACKUPS)
        .find(BackupObject.installId(name, node))
        .map(object -> object.data().getInstall());
  }

  /** Returns why the copy must not be used, and the remedy. */
  public static Optional<String> obstacle(Snapshot state, String name, NodeId node) {
    return find(state, name, node)
        .map(
            install ->
                "the restore of volume %s is unfinished".formatted(name)
                    + VolumeRemedy.REPEAT_RESTORE.suffix(name, state.nodeName(node)));
  }

  /** {@code group} has the volumes that a repeated restore must install too. */
  public static Change begin(Snapshot state, VolumeRestore restore, List<String> group) {
    return put(
        find(state, restore.getName(), new NodeId(restore.getNodeId()))
            .map(UnfinishedInstall::toBuilder)
            .orElseGet(UnfinishedInstall::newBuilder)
            .setName(restore.getName())
            .setNodeId(restore.getNodeId())
            .clearGroup()
            .addAllGroup(group)
            .addMarks(restore.getMark())
            .addKeepAs(restore.getKeepAs()));
  }

  private static Change put(UnfinishedInstall.Builder install) {
    BackupData data = BackupData.newBuilder().setInstall(install).build();
    return new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, data));
  }

  /**
   * Gives a new node the records of the node whose disk it reports. The former node stays on hold,
   * because the disk may be a copy.
   */
  public static List<Change> inherit(Snapshot state, NodeId node, VolumeInventory disk) {
    if (Volumes.on(state, node).stream().anyMatch(copy -> copy.mark().getDataId() != 0)) {
      return List.of();
    }
    List<UnfinishedInstall> installs =
        state.table(StoredKinds.BACKUPS).stream()
            .sorted(Comparator.comparing(BackupObject::id))
            .map(object -> object.data().getInstall())
            .filter(one -> one.getMarksCount() > 0 && !one.getNodeId().equals(node.value()))
            .toList();
    List<String> former =
        installs.stream()
            .filter(one -> isOn(state, one, disk))
            .map(UnfinishedInstall::getNodeId)
            .toList();
    return installs.stream()
        .filter(one -> former.contains(one.getNodeId()))
        .flatMap(
            one -> Stream.of(one.toBuilder().clearMarks(), one.toBuilder().setNodeId(node.value())))
        .map(UnfinishedInstalls::put)
        .toList();
  }

  private static boolean isOn(Snapshot state, UnfinishedInstall install, VolumeInventory disk) {
    Map<String, VolumeMark> marks = disk.getMarksMap();
    return install.getKeepAsList().stream().anyMatch(marks::containsKey)
        || install.getMarksList().contains(marks.getOrDefault(install.getName(), VolumeMarks.NONE))
        || Volumes.on(state, new NodeId(install.getNodeId())).stream()
            .filter(copy -> copy.mark().getDataId() != 0)
            .anyMatch(
                copy ->
                    copy.mark().toBuilder()
                        .clearLastWrite()
                        .build()
                        .equals(marks.get(copy.name())));
  }

  public static List<Change> end(Snapshot state, String name, NodeId node) {
    return find(state, name, node).isEmpty()
        ? List.of()
        : List.of(new Change.Remove(StoredKinds.BACKUPS, BackupObject.installId(name, node)));
  }

  /** Keeps the records that no node has inherited, because their disks may still return. */
  public static List<Change> forgetRemovedNodes(Snapshot state) {
    return state.table(StoredKinds.BACKUPS).stream()
        .filter(object -> object.data().getInstall().getMarksCount() == 0)
        .filter(object -> node(object).anyMatch(node -> !state.nodes().contains(node)))
        .map(BackupObject::id)
        .sorted()
        .<Change>map(id -> new Change.Remove(StoredKinds.BACKUPS, id))
        .toList();
  }

  static Stream<NodeId> changedNodes(Delta delta) {
    return delta.of(StoredKinds.BACKUPS).stream().flatMap(changed -> node(changed.latest()));
  }

  private static Stream<NodeId> node(BackupObject object) {
    return Stream.of(object.data())
        .filter(BackupData::hasInstall)
        .map(data -> new NodeId(data.getInstall().getNodeId()));
  }
}
