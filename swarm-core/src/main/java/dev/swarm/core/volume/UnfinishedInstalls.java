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
import java.util.List;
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
                "the restore of volume %1$s is unfinished: repeat it with 'swarm volume restore %1$s --node %2$s', or accept data from different times with 'swarm volume resolve --keep %2$s %1$s'"
                    .formatted(name, state.nodeName(node)));
  }

  /** {@code group} has the volumes that a repeated restore must install too. */
  public static Change begin(String name, NodeId node, List<String> group) {
    BackupData.Builder data = BackupData.newBuilder();
    data.getInstallBuilder().setName(name).setNodeId(node.value()).addAllGroup(group);
    return new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, data.build()));
  }

  public static List<Change> end(Snapshot state, String name, NodeId node) {
    return find(state, name, node).isEmpty()
        ? List.of()
        : List.of(new Change.Remove(StoredKinds.BACKUPS, BackupObject.installId(name, node)));
  }

  public static List<Change> forgetRemovedNodes(Snapshot state) {
    return state.table(StoredKinds.BACKUPS).stream()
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
