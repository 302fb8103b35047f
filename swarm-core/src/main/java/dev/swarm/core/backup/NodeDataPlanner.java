package dev.swarm.core.backup;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.volume.CopyUse;
import dev.swarm.core.volume.HeldPaths;
import dev.swarm.core.volume.RestoredNodes;
import dev.swarm.core.volume.UnfinishedInstalls;
import dev.swarm.core.volume.VolumeConflict;
import dev.swarm.core.volume.VolumeMarks;
import dev.swarm.core.volume.Volumes;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeRestore;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans which data each node gets during the restore of a whole swarm. */
final class NodeDataPlanner {
  private final Snapshot state;
  private final BackupOperation.Builder operation;
  private final BackupChooser chooser;
  private final RestoreFactory factory;
  private final RestoreNotes notes;

  NodeDataPlanner(Snapshot state, Decision.Context context, BackupOperation.Builder operation) {
    this.state = state;
    this.operation = operation;
    chooser = new BackupChooser(state);
    factory = new RestoreFactory(state, context);
    notes = new RestoreNotes(state, context.now(), chooser, operation);
  }

  /** Gives a lost node's volumes, host paths and project directories to its successor. */
  List<Change> handOver(Node old, Node next) {
    List<Change> changes = new ArrayList<>();
    for (NodeVolume copy : BackupCoverage.withData(state)) {
      if (copy.node().equals(old.id())) {
        changes.addAll(handOverVolume(copy, next));
      }
    }
    for (PathCopy copy : PathCoverage.on(state, old.id())) {
      changes.addAll(handOverPath(copy, old, next));
    }
    changes.addAll(PathRestores.moveDirectories(state, old.id(), next.id()));
    return changes;
  }

  private List<Change> handOverVolume(NodeVolume copy, Node next) {

    // A survivor's continuation has already taken over. Its other copies count only without a
    // backup, and the node's removal then makes them current.
    Optional<NodeVolume> survivor =
        VolumeConflict.of(state, copy.name()).stream()
            .filter(conflict -> conflict.first().equals(copy) && chooser.lastOf(copy).isEmpty())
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
    if (Volumes.find(state, name, next.id()).filter(NodeVolume::isLatest).isPresent()
        || yields(copy, next, operation.getWork())) {
      notes.add(
          "Node %1$s already has a copy of volume %2$s. To get that of %3$s too, run 'swarm volume restore --from %3$s --as NAME %2$s'."
              .formatted(next.name(), name, state.nodeName(copy.node())));
      return List.of();
    }
    VolumeRestore restore =
        factory.volume(
            name,
            next.id(),
            chooser.lastOf(copy).orElse(VolumeBackup.getDefaultInstance()),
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

  /** Whether the successor must keep the volume's name free for the copy that tasks use. */
  private boolean yields(NodeVolume copy, Node next, BackupWork work) {
    List<NodeVolume> used = Volumes.withData(state, copy.name());
    return !used.contains(copy)
        && used.stream()
            .anyMatch(
                other ->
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

  private List<Change> handOverPath(PathCopy copy, Node old, Node next) {
    Optional<String> collision = PathRestores.collision(state, copy.path(), old.id(), next.id());
    if (collision.isPresent()) {
      return leaveBehind(copy, old, collision.get());
    }
    Optional<VolumeBackup> saved =
        copy.isSaved()
            ? BackupCatalog.lastOf(copy.describe(state), BackupHistory.snapshots(state))
            : Optional.empty();
    VolumeRestore restore = factory.path(copy.path(), old.id(), next.id(), saved);
    if (saved.isPresent()) {
      operation.getWorkBuilder().addRestores(restore);
    }
    notes.describe(restore, next);
    return PathRestores.begin(state, restore);
  }

  private List<Change> leaveBehind(PathCopy copy, Node old, String why) {
    if (!copy.isAwaited()) {
      return List.of();
    }
    String note =
        "Host path %s of node %s is not restored, because %s. Its tasks wait."
            .formatted(copy.path(), old.name(), why);
    if (copy.isSaved()) {
      note +=
          " Run 'swarm volume restore --from %s --node NODE %s'."
              .formatted(old.id().value(), copy.path());
    }
    notes.add(note);
    return List.of(HeldPaths.begin(copy.path(), old.id(), old.id(), HeldPath.Reason.NOT_RESTORED));
  }

  /** A surviving node keeps its data, and gets the backup of the data that it no longer has. */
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
            factory.volume(copy.name(), node.id(), backup.get(), Optional.of(copy));
        changes.add(UnfinishedInstalls.begin(state, restore, List.of()));
        operation.getWorkBuilder().addRestores(restore);
        notes.describe(restore, node);
      }
    }
    return changes;
  }

  private boolean isPlanned(BackupWork work, NodeVolume copy) {
    return work.getRestoresList().stream()
        .anyMatch(
            one ->
                one.getName().equals(copy.name()) && one.getNodeId().equals(copy.node().value()));
  }

  /** Volumes that share a task must be from one time, so one unusable copy decides for all. */
  private boolean needsBackup(NodeVolume copy) {
    return BackupCoverage.group(state, copy).volumes().stream()
        .flatMap(name -> Volumes.find(state, name, copy.node()).stream())
        .filter(one -> chooser.lastOf(one).isPresent())
        .anyMatch(one -> CopyUse.START.obstacle(state, one.name(), one.node()).isPresent());
  }
}
