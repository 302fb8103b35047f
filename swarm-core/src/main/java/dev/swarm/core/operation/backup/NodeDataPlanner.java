package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.CopyUse;
import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.RestoredNodes;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeRestore;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Plans which data each node gets during the restore of a whole swarm. */
final class NodeDataPlanner {
  private final Snapshot state;
  private final BackupOperation.Builder operation;
  private final BackupChooser chooser;
  private final PreferredBackups preferred;
  private final RestoreFactory factory;
  private final RestoreNotes notes;

  NodeDataPlanner(Snapshot state, Decision.Context context, BackupOperation.Builder operation) {
    this.state = state;
    this.operation = operation;
    chooser = new BackupChooser(state);
    preferred = new PreferredBackups(state);
    factory = new RestoreFactory(state, context);
    notes = new RestoreNotes(state, chooser, operation);
  }

  /** Gives a lost node's volumes, host paths and project directories to its successor. */
  List<Change> handOver(Node old, Node next) {
    List<Change> changes = new ArrayList<>();
    for (NodeVolume copy : BackupCoverage.withData(state)) {
      if (copy.node().equals(old.id())) {
        changes.addAll(handOverVolume(copy, next, chooser.lastOf(copy)));
      }
    }
    for (PathCopy copy : PathCoverage.on(state, old.id())) {
      changes.addAll(handOverPath(copy, next, lastOf(copy)));
    }
    changes.addAll(PathRestores.moveDirectories(state, old.id(), next.id()));
    return changes;
  }

  private Optional<VolumeBackup> lastOf(PathCopy copy) {
    return copy.isSaved()
        ? BackupCatalog.lastOf(copy.describe(state), BackupHistory.snapshots(state))
        : Optional.empty();
  }

  /** Like {@link #handOver}, for a node that was removed after this restore gave it data. */
  List<Change> reassign(NodeId removed, Node next) {
    Map<String, VolumeBackup> backups = backupsFor(removed);
    BackupWork.Builder work = operation.getWorkBuilder();
    List<VolumeRestore> others =
        work.getRestoresList().stream()
            .filter(one -> !one.getNodeId().equals(removed.value()))
            .toList();
    work.clearRestores().addAllRestores(others);

    List<Change> changes = new ArrayList<>();
    for (NodeVolume copy : BackupCoverage.withData(state)) {
      if (copy.node().equals(removed)) {
        Optional<VolumeBackup> byName = Optional.ofNullable(backups.remove(copy.name()));
        Optional<VolumeBackup> ofCopy = chooser.lastOf(copy);
        changes.addAll(handOverVolume(copy, next, ofCopy.isPresent() ? ofCopy : byName));
      }
    }
    for (PathCopy copy : PathCoverage.on(state, removed)) {
      changes.addAll(handOverPath(copy, next, Optional.ofNullable(backups.remove(copy.path()))));
    }
    // Removing the node has deleted the records of the copies that no replica waits for. The
    // remaining backups belong to those copies.
    backups.forEach(
        (name, saved) -> changes.addAll(handOverUnrecorded(name, removed, next, saved)));
    changes.addAll(PathRestores.moveDirectories(state, removed, next.id()));
    return changes;
  }

  /** Returns the snapshots that a removed node has received or was to receive, by name. */
  private Map<String, VolumeBackup> backupsFor(NodeId removed) {
    BackupWork work = operation.getWork();
    Map<String, VolumeBackup> backups = new TreeMap<>();
    for (VolumeRestore restore : work.getRestoresList()) {
      if (restore.getNodeId().equals(removed.value())) {
        backups.put(restore.getName(), restore.getBackup());
      }
    }
    // Sort as the hand-overs were ordered. If several lost nodes had a volume of the same name, the
    // first one's copy has taken that name on the successor.
    List<VolumeBackup> all =
        BackupCatalog.latest(state).orElseThrow().getVolumesList().stream()
            .filter(VolumeBackup::hasSnapshot)
            .sorted(Comparator.comparing(VolumeBackup::getNodeId))
            .toList();
    for (VolumeBackup saved : all) {
      String origin = saved.getNodeId();
      boolean handedOver = !state.nodes().contains(new NodeId(origin));
      if (handedOver && work.getSuccessorsOrDefault(origin, origin).equals(removed.value())) {
        backups.putIfAbsent(saved.getName(), saved.toBuilder().clearError().build());
      }
    }
    return backups;
  }

  private List<Change> handOverUnrecorded(
      String name, NodeId removed, Node next, VolumeBackup saved) {
    return switch (TaskData.named(name)) {
      case TaskData.HostPath(String path) ->
          handOverPath(
              PathCopy.unmounted(path, removed.value(), saved.getStacksList()),
              next,
              Optional.of(saved));
      case TaskData.Volume(String volume) -> handOverUnrecordedVolume(volume, removed, next, saved);
    };
  }

  private List<Change> handOverUnrecordedVolume(
      String name, NodeId removed, Node next, VolumeBackup saved) {
    boolean survives =
        Volumes.withData(state, name).stream()
            .anyMatch(
                copy -> BackupCatalog.isSameCopy(saved, BackupCoverage.describe(state, copy)));
    return survives
        ? List.of()
        : handOverVolume(NodeVolume.of(name, removed), next, Optional.of(saved));
  }

  private List<Change> handOverVolume(NodeVolume copy, Node next, Optional<VolumeBackup> saved) {
    // If a surviving node has a continuation of this copy, that one is already current. Any other
    // copy on a surviving node is used only if there is no backup. It becomes current when the lost
    // node is removed.
    Optional<NodeVolume> survivor =
        VolumeConflict.of(state, copy.name()).stream()
            .filter(conflict -> conflict.first().equals(copy) && saved.isEmpty())
            .map(VolumeConflict::found)
            .filter(found -> state.nodes().find(found.node()).filter(Node::isReady).isPresent())
            .findFirst();
    if (survivor.isPresent()) {
      notes.add(
          "Volume %s keeps its data on node %s."
              .formatted(copy.name(), state.nodeName(survivor.get().node())));
      return List.of();
    }
    String name = nameOn(copy, next);
    boolean isTaken =
        Volumes.find(state, name, next.id()).filter(NodeVolume::isLatest).isPresent()
            || yields(copy, next, operation.getWork());
    if (isTaken && (saved.isPresent() || !RestoredCopies.isDispensable(state, copy))) {
      notes.add(describeSecondCopy(copy, name, next, saved));
      return List.of();
    }
    VolumeRestore restore =
        factory.volume(
            name,
            next.id(),
            saved.map(last -> prefer(copy, last)).orElse(VolumeBackup.getDefaultInstance()),
            Optional.of(copy));
    List<Change> changes =
        new ArrayList<>(
            RestoredCopies.succeed(state, restore, Optional.of(copy), VolumeMarks.NONE));
    if (restore.hasBackup()) {
      changes.add(UnfinishedInstalls.begin(state, restore, List.of()));
      operation
          .getWorkBuilder()
          .addRestores(restore.toBuilder().setSourceNodeId(next.id().value()));
    }
    if (restore.hasBackup() || Volumes.isMounted(state, copy)) {
      notes.describe(restore, next);
    }
    return changes;
  }

  private String describeSecondCopy(
      NodeVolume copy, String name, Node next, Optional<VolumeBackup> saved) {
    if (saved.isEmpty()) {
      return "Node %s already has a copy of volume %s. That of %s has no backup, so any task that has written it waits; see 'swarm health'."
          .formatted(next.name(), name, state.nodeName(copy.node()));
    }
    return "Node %1$s already has a copy of volume %2$s. To get that of %3$s too, run 'swarm volume restore --from %4$s --as NAME %2$s'."
        .formatted(next.name(), name, saved.get().getNodeName(), saved.get().getNodeId());
  }

  private VolumeBackup prefer(NodeVolume copy, VolumeBackup last) {
    VolumeBackup chosen = preferred.forCopy(copy, last);
    if (!chosen.getSnapshot().getId().equals(last.getSnapshot().getId())) {
      notes.add(
          "The last backup of %s is not used, because its tasks had lost data or were being restored; see 'swarm backup ls %s'."
              .formatted(HostData.describe(copy.name()), copy.name()));
    }
    return chosen;
  }

  /**
   * Whether this unused copy must not be restored on the successor, because that node also gets the
   * copy with the same name that the tasks use.
   */
  private boolean yields(NodeVolume copy, Node next, BackupWork work) {
    List<NodeVolume> used = Volumes.withData(state, copy.name());
    return !used.contains(copy)
        && used.stream()
            .anyMatch(other ->
                next.id().value().equals(work.getSuccessorsMap().get(other.node().value())));
  }

  /** Returns the copy's name on another node, which differs if a template has the node's name. */
  private String nameOn(NodeVolume copy, Node next) {
    Slot slot = BackupCoverage.slotOf(state, copy);
    for (Service service : Volumes.services(state, copy)) {
      Optional<Mount> mount = BackupCoverage.mountsOf(state, copy, service).findFirst();
      if (mount.isPresent()) {
        return VolumeNames.of(mount.get(), service.template(), slot, next);
      }
    }
    return copy.name();
  }

  private List<Change> handOverPath(PathCopy copy, Node next, Optional<VolumeBackup> saved) {
    Optional<String> collision = PathRestores.collision(state, copy.path(), copy.node(), next.id());
    if (collision.isEmpty() && saved.isPresent()) {
      collision = otherRestore(saved.get(), next);
    }
    if (collision.isPresent()) {
      return leaveBehind(copy, saved, collision.get());
    }
    Optional<VolumeBackup> chosen =
        saved.map(last -> prefer(NodeVolume.of(copy.path(), copy.node()), last));
    VolumeRestore restore = factory.path(copy.path(), copy.node(), next.id(), chosen);
    if (saved.isPresent()) {
      operation.getWorkBuilder().addRestores(restore);
    }
    notes.describe(restore, next);
    return PathRestores.begin(state, restore);
  }

  /**
   * Reports that the successor already gets this path from another lost node. It can have only one
   * copy of a path.
   */
  private Optional<String> otherRestore(VolumeBackup saved, Node next) {
    return operation.getWork().getRestoresList().stream()
        .filter(one ->
            one.getName().equals(saved.getName()) && one.getNodeId().equals(next.id().value()))
        .map(VolumeRestore::getBackup)
        .filter(other -> !other.getNodeId().equals(saved.getNodeId()))
        .findFirst()
        .map(other ->
            "node %s gets the copy of node %s".formatted(next.name(), other.getNodeName()));
  }

  private List<Change> leaveBehind(PathCopy copy, Optional<VolumeBackup> saved, String why) {
    if (!copy.isAwaited()) {
      return List.of();
    }
    String note =
        "Host path %s of node %s is not restored, because %s. Its tasks wait."
            .formatted(copy.path(), state.nodeName(copy.node()), why);
    if (saved.isPresent() && copy.services().stream().anyMatch(one -> one.mode().isGlobal())) {
      // No node is free for the path, because the service writes it on each of them.
      note +=
          " To get its files as a volume, run 'swarm volume restore --from %s --node NODE --as NAME %s'."
              .formatted(saved.get().getNodeId(), copy.path());
    } else if (saved.isPresent()) {
      note +=
          " Run 'swarm volume restore --from %s --node NODE %s'."
              .formatted(saved.get().getNodeId(), copy.path());
    }
    notes.add(note);
    return List.of(
        HeldPaths.begin(copy.path(), copy.node(), copy.node(), HeldPath.Reason.NOT_RESTORED));
  }

  /**
   * Plans restores for the nodes that have survived. Such a node keeps its usable data, and gets
   * backups only for the groups of volumes that it can no longer use.
   */
  List<Change> checkSurvivors() {
    List<Change> changes = new ArrayList<>();
    for (NodeVolume copy : BackupCoverage.withData(state)) {
      Node node = state.nodes().get(copy.node());
      Optional<VolumeBackup> backup = chooser.lastOf(copy);
      if (node == null
          || backup.isEmpty()
          || RestoredNodes.isNew(state, node.id())
          || isPlanned(operation.getWork(), copy)) {
        continue;
      }
      if (!needsBackup(copy)) {
        notes.add(
            "Node %s has reconnected, and keeps its present data. To return a volume to the backup, run 'swarm volume restore' afterwards."
                .formatted(NodeNames.distinct(state, node.id())));
      } else {
        VolumeRestore restore =
            factory.volume(copy.name(), node.id(), prefer(copy, backup.get()), Optional.of(copy));
        changes.add(UnfinishedInstalls.begin(state, restore, List.of()));
        operation.getWorkBuilder().addRestores(restore);
        notes.describe(restore, node);
      }
    }
    return changes;
  }

  private boolean isPlanned(BackupWork work, NodeVolume copy) {
    return work.getRestoresList().stream()
        .anyMatch(one ->
            one.getName().equals(copy.name()) && one.getNodeId().equals(copy.node().value()));
  }

  /**
   * Whether any volume in the copy's group is unusable and has a backup. Volumes that share a task
   * must be from the same time, so all of them are then restored.
   */
  private boolean needsBackup(NodeVolume copy) {
    return BackupCoverage.group(state, copy).volumes().stream()
        .flatMap(name -> Volumes.find(state, name, copy.node()).stream())
        .filter(one -> chooser.lastOf(one).isPresent())
        .anyMatch(one -> CopyUse.START.obstacle(state, one.name(), one.node()).isPresent());
  }
}
