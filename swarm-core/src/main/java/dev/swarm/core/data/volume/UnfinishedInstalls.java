package dev.swarm.core.data.volume;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.UnfinishedInstall;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeRestore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tracks the copies that a restore may have replaced without the rest of their group. The node
 * keeps that fact in the copy's mark, so it follows the disk. The managers store their record
 * before the install, because the node may fail before it reports, or be too old to mark the copy.
 */
public final class UnfinishedInstalls {
  private UnfinishedInstalls() {}

  public static Optional<UnfinishedInstall> find(Snapshot state, String name, NodeId node) {
    return stored(state, name, node).filter(install -> !install.getAccepted());
  }

  public static Stream<UnfinishedInstall> all(Snapshot state) {
    return state.table(StoredKinds.BACKUPS).stream()
        .filter(object -> object.data().hasInstall())
        .sorted(Comparator.comparing(BackupObject::id))
        .map(object -> object.data().getInstall())
        .filter(install -> !install.getAccepted());
  }

  private static Optional<UnfinishedInstall> stored(Snapshot state, String name, NodeId node) {
    return state
        .table(StoredKinds.BACKUPS)
        .find(BackupObject.installId(name, node))
        .map(object -> object.data().getInstall());
  }

  /** Returns why the copy must not be used, and the remedy. */
  public static Optional<String> obstacle(Snapshot state, String name, NodeId node) {
    return find(state, name, node)
        .map(install ->
            "the restore of volume %s is unfinished".formatted(name)
                + VolumeRemedy.REPEAT_RESTORE.suffix(name, NodeNames.argument(state, node)));
  }

  /** {@code group} has the volumes that a repeated restore must install too. */
  public static Change begin(Snapshot state, VolumeRestore restore, List<String> group) {
    return put(
        stored(state, restore.getName(), new NodeId(restore.getNodeId()))
            .map(UnfinishedInstall::toBuilder)
            .orElseGet(UnfinishedInstall::newBuilder)
            .setName(restore.getName())
            .setNodeId(restore.getNodeId())
            .clearGroup()
            .addAllGroup(group)
            .clearAccepted());
  }

  private static Change put(UnfinishedInstall.Builder install) {
    BackupData data = BackupData.newBuilder().setInstall(install).build();
    return new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, data));
  }

  /** Returns the restores of one node's job, with the marks to keep until all are installed. */
  public static List<VolumeRestore> marked(Snapshot state, List<VolumeRestore> group) {
    VolumeRestore first = group.getFirst();
    Node node = state.nodes().get(new NodeId(first.getNodeId()));
    if (node == null
        || !node.runsSupportedDaemon()
        || (group.size() == 1 && standsAlone(state, first.getName()))) {
      return group;
    }
    long attempt =
        group.stream().mapToLong(one -> one.getMark().getGeneration()).max().orElseThrow();
    return group.stream()
        .map(one ->
            one.toBuilder().setMark(one.getMark().toBuilder().setUnfinished(attempt)).build())
        .toList();
  }

  /**
   * Whether this is a single volume whose users mount no other local volume. It cannot be out of
   * step with another volume, and its tasks wait if it is missing.
   */
  private static boolean standsAlone(Snapshot state, String name) {
    return Volumes.isSingle(state, name)
        && Volumes.users(state, name).stream()
            .allMatch(user -> VolumeNames.local(user.service().template()).size() == 1);
  }

  /** Makes a node's records agree with its marks. */
  public static List<Change> reported(Snapshot state, NodeId node, VolumeInventory disk) {
    Map<String, Long> attempts = new TreeMap<>();
    disk.getMarksMap()
        .forEach((name, mark) -> {
          if (mark.getUnfinished() != 0) {
            attempts.put(name, mark.getUnfinished());
          }
        });
    List<Change> changes = new ArrayList<>();
    on(state, node)
        .filter(install -> install.getReported() != 0 && !attempts.containsKey(install.getName()))
        .forEach(install -> changes.add(remove(install)));
    attempts.forEach((name, attempt) -> {
      UnfinishedInstall.Builder install =
          stored(state, name, node).orElse(UnfinishedInstall.getDefaultInstance()).toBuilder();
      if (install.getReported() != attempt) {
        install.setName(name).setNodeId(node.value()).setReported(attempt).clearAccepted();
        changes.add(put(install));
      }
    });
    return changes;
  }

  /** Returns the value of {@code unfinished} with which a task may use the copy, or 0. */
  static long accepted(Snapshot state, String name, NodeId node) {
    return stored(state, name, node)
        .filter(UnfinishedInstall::getAccepted)
        .map(UnfinishedInstall::getReported)
        .orElse(0L);
  }

  /** Gives the records that no mark confirms to the node that has a former node's disk. */
  public static List<Change> transfer(Snapshot state, NodeId former, NodeId node) {
    return on(state, former)
        .filter(one -> one.getReported() == 0 && stored(state, one.getName(), node).isEmpty())
        .flatMap(one -> Stream.of(remove(one), put(one.toBuilder().setNodeId(node.value()))))
        .toList();
  }

  /** Releases a copy. The record stays until the node has removed its mark. */
  public static List<Change> end(Snapshot state, String name, NodeId node) {
    return find(state, name, node).stream()
        .map(one -> one.getReported() == 0 ? remove(one) : put(one.toBuilder().setAccepted(true)))
        .toList();
  }

  /** Keeps the records of a removed node while tasks could follow its disk to another node. */
  public static List<Change> forgetRemovedNodes(Snapshot state) {
    return state.table(StoredKinds.BACKUPS).stream()
        .flatMap(UnfinishedInstalls::node)
        .distinct()
        .sorted()
        .filter(node -> !state.nodes().contains(node) && Volumes.on(state, node).isEmpty())
        .flatMap(node -> on(state, node))
        .map(UnfinishedInstalls::remove)
        .toList();
  }

  private static Stream<UnfinishedInstall> on(Snapshot state, NodeId node) {
    return state.table(StoredKinds.BACKUPS).stream()
        .filter(object -> node(object).anyMatch(node::equals))
        .map(object -> object.data().getInstall())
        .sorted(Comparator.comparing(UnfinishedInstall::getName));
  }

  private static Change remove(UnfinishedInstall install) {
    return new Change.Remove(
        StoredKinds.BACKUPS,
        BackupObject.installId(install.getName(), new NodeId(install.getNodeId())));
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
