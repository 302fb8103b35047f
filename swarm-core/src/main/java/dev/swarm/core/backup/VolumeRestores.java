package dev.swarm.core.backup;

import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.move.VolumeControl;
import dev.swarm.core.move.VolumeOperations;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.spec.HostData;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.volume.UnfinishedInstalls;
import dev.swarm.core.volume.VolumeMarks;
import dev.swarm.core.volume.Volumes;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.VolumeBackup.Mode;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records the steps that install restored volumes. The nodes download while the tasks run, and
 * install the data while they are stopped, as for an export.
 */
public final class VolumeRestores {
  private VolumeRestores() {}

  /** Returns one job for each node and repository. */
  public static List<BackupJob> jobs(
      Snapshot state, BackupOperation operation, List<VolumeRestore> restores) {
    Map<String, BackupJob.Builder> jobs = new LinkedHashMap<>();
    for (VolumeRestore restore : restores) {
      jobs.computeIfAbsent(
              restore.getNodeId() + " " + restore.getBackup().getEarlierRepository(),
              key ->
                  BackupSteps.job(state, operation).toBuilder()
                      .setKind(BackupJob.Kind.RESTORE_VOLUMES)
                      .setRepository(BackupHistory.repositoryOf(state, restore.getBackup()))
                      .setName("restore/" + restore.getName()))
          .addRestores(restore);
    }
    return jobs.values().stream().map(BackupJob.Builder::build).toList();
  }

  static boolean isLost(Snapshot state, NodeId node) {
    return state.nodes().find(node).map(Node::isDown).orElse(true);
  }

  /** Tasks do not wait for data on a drained node, so they would start without it. */
  static Optional<String> drained(Snapshot state, VolumeRestore restore) {
    return state
        .nodes()
        .find(new NodeId(restore.getNodeId()))
        .filter(node -> node.isDrained() && !Volumes.users(state, restore.getName()).isEmpty())
        .map(
            node ->
                "node %s is drained; make it active, or choose another node"
                    .formatted(node.name()));
  }

  /** Whether no task should wait for a volume that has no backup. */
  static boolean isDispensable(Snapshot state, VolumeRestore restore) {
    return recordedSource(state, restore)
        .filter(
            copy -> Volumes.isMounted(state, copy) && BackupCoverage.mode(state, copy) != Mode.OFF)
        .isEmpty();
  }

  private static Optional<NodeVolume> recordedSource(Snapshot state, VolumeRestore restore) {
    return Volumes.find(state, restore.getName(), new NodeId(restore.getSourceNodeId()));
  }

  /** Stops the tasks that use the old copies, or the destination's. */
  public static Decision<Snapshot> freeze(BackupSteps steps) {
    return steps.step(
        (draft, context, operation) -> {
          List<VolumeRestore> restores = operation.getWork().getRestoresList();
          Map<NodeId, List<String>> frozen = new LinkedHashMap<>();
          Optional<String> obstacle = Optional.empty();
          for (VolumeRestore restore : restores) {
            NodeId[] nodes =
                Stream.of(restore.getNodeId(), restore.getSourceNodeId())
                    .distinct()
                    .map(NodeId::new)
                    .filter(node -> !isLost(draft, node))
                    .toArray(NodeId[]::new);
            for (NodeId node : nodes) {
              frozen.computeIfAbsent(node, key -> new ArrayList<>()).add(restore.getName());
            }
            obstacle =
                obstacle
                    .or(() -> VolumeControl.busy(draft, List.of(restore.getName()), nodes))
                    .or(() -> drained(draft, restore))
                    .or(
                        () ->
                            Optional.of("the volume has changed its node meanwhile; try again")
                                .filter(text -> hasMoved(draft, restore)));
          }
          if (obstacle.isPresent()) {
            return BackupSteps.failure(draft, operation, obstacle.get(), context.now());
          }
          operation.setPhase(Phase.INSTALLING);
          List<Change> changes = new ArrayList<>(UnfinishedInstalls.forgetRemovedNodes(draft));
          changes.addAll(beginInstall(draft, restores));
          restores.stream()
              .filter(restore -> HostData.isPath(restore.getName()))
              .forEach(restore -> changes.addAll(PathRestores.begin(draft, restore)));
          frozen.forEach(
              (node, names) ->
                  changes.add(
                      new Change.Put<>(
                          StoredKinds.VOLUME_OPERATIONS,
                          VolumeOperation.of(
                              steps.id() + "/" + node.value(),
                              names,
                              node,
                              NodeId.NONE,
                              VolumeOperation.Phase.FROZEN))));
          return changes;
        });
  }

  /**
   * A failure releases the tasks of a single volume without a group: it cannot disagree with
   * another, and its tasks wait if it is missing. A per-node volume's tasks would start empty.
   */
  private static List<Change> beginInstall(Snapshot state, List<VolumeRestore> restores) {
    VolumeRestore first = restores.getFirst();
    if (restores.size() == 1
        && recordedSource(state, first)
            .filter(
                copy ->
                    BackupCoverage.group(state, copy).volumes().size() > 1
                        || !Volumes.isSingle(state, copy.name()))
            .isEmpty()) {
      return List.of();
    }
    List<VolumeRestore> installs =
        restores.stream()
            .filter(restore -> restore.hasBackup() && !HostData.isPath(restore.getName()))
            .toList();
    return installs.stream()
        .map(
            restore ->
                UnfinishedInstalls.begin(
                    state,
                    restore,
                    installs.stream()
                        .filter(other -> other.getNodeId().equals(restore.getNodeId()))
                        .map(VolumeRestore::getName)
                        .toList()))
        .toList();
  }

  /** Returns the end of a failed restore's message; empty if the restore holds no tasks. */
  static String remedy(Snapshot state, BackupWork work) {
    return BackupCoverage.unfinishedRestore(
            state,
            work.getRestoresList().stream()
                .map(one -> NodeVolume.of(one.getName(), new NodeId(one.getNodeId())))
                .toList())
        .map(why -> "; tasks cannot use the volumes while " + why)
        .orElse("");
  }

  /** A wait may have ended during the download, so that the tasks have started on a third node. */
  private static boolean hasMoved(Snapshot state, VolumeRestore restore) {
    return Volumes.isSingle(state, restore.getName())
        && recordedSource(state, restore)
            .filter(copy -> copy.isLatest() || copy.state() == NodeVolume.State.FOUND)
            .isEmpty()
        && Volumes.named(state, restore.getName()).stream()
            .anyMatch(copy -> copy.isLatest() && !copy.node().value().equals(restore.getNodeId()));
  }

  private static Stream<VolumeOperation> freezes(Snapshot state, String operation) {
    return VolumeOperations.all(state).filter(one -> one.id().startsWith(operation + "/"));
  }

  /** Whether the running restore, and no export, has stopped these tasks. */
  public static boolean owns(Snapshot state, VolumeOperation freeze) {
    return BackupCatalog.running(state)
        .filter(one -> freeze.id().startsWith(one.getId() + "/"))
        .isPresent();
  }

  public static boolean isQuiet(Snapshot state, String operation) {
    return freezes(state, operation).allMatch(freeze -> VolumeOperations.isQuiet(state, freeze));
  }

  static List<Change> release(Snapshot state, String operation) {
    return freezes(state, operation)
        .<Change>map(freeze -> new Change.Remove(StoredKinds.VOLUME_OPERATIONS, freeze.id()))
        .toList();
  }

  /**
   * Makes the installed copies current. A volume restore ends with this step.
   *
   * @param kept the IDs of the copies whose earlier data the nodes have kept
   */
  public static Decision<Snapshot> installed(
      BackupSteps steps, List<VolumeRestore> restores, List<String> kept) {
    return steps.step(
        (draft, context, operation) -> {
          List<Change> changes = new ArrayList<>();
          for (VolumeRestore restore : restores) {
            NodeId node = new NodeId(restore.getNodeId());
            if (!draft.nodes().contains(node)) {
              return BackupSteps.failure(draft, operation, "the node was removed", context.now());
            }
            if (HostData.isPath(restore.getName())) {
              changes.addAll(PathRestores.installed(draft, restore, kept, operation));
              continue;
            }
            // A whole restore also installs unused copies, which must not succeed the used one.
            Optional<NodeVolume> source =
                operation.getKind() == BackupOperation.Kind.RESTORE_SWARM
                    ? recordedSource(draft, restore)
                    : source(draft, restore);
            changes.addAll(
                operation.getKind() == BackupOperation.Kind.RESTORE_VOLUME
                        && source.filter(copy -> isDetached(draft, copy)).isPresent()
                    ? succeedDetached(draft, restore, source.orElseThrow())
                    : succeed(draft, restore, source, restore.getMark()));
            changes.addAll(UnfinishedInstalls.end(draft, restore.getName(), node));
            if (kept.contains(NodeVolume.id(restore.getName(), node))) {
              BackupSteps.note(
                  operation,
                  "The data that node %s had in volume %s is now in volume %s."
                      .formatted(draft.nodeName(node), restore.getName(), restore.getKeepAs()));
            }
          }
          BackupWork.Builder work = operation.getWorkBuilder();
          List<VolumeRestore> left =
              work.getRestoresList().stream().filter(one -> !restores.contains(one)).toList();
          work.clearRestores().addAllRestores(left);
          if (operation.getKind() == BackupOperation.Kind.RESTORE_VOLUME) {
            String names =
                restores.stream()
                    .filter(VolumeRestore::hasBackup)
                    .map(VolumeRestore::getName)
                    .distinct()
                    .collect(Collectors.joining(", "));
            changes.addAll(
                BackupSteps.end(
                    draft, operation, Phase.DONE, "Restored volume " + names + ".", context.now()));
          }
          return changes;
        });
  }

  private static boolean isDetached(Snapshot state, NodeVolume copy) {
    return StackVolumes.isAnonymous(copy.name()) && !Volumes.isMounted(state, copy);
  }

  /** A project's next deploy takes an anonymous volume only if no service has written it. */
  private static List<Change> succeedDetached(
      Snapshot state, VolumeRestore restore, NodeVolume copy) {
    return BackupSteps.concat(
        succeed(state, restore, Optional.of(copy.withServices(List.of())), restore.getMark()),
        Volumes.writers(state, copy).stream()
            .<Change>map(writer -> new Change.Remove(StoredKinds.VOLUME_WRITERS, writer.id()))
            .toList());
  }

  /** A single volume's tasks may have started elsewhere without their data, since the plan. */
  private static Optional<NodeVolume> source(Snapshot state, VolumeRestore restore) {
    Optional<NodeVolume> planned = recordedSource(state, restore);
    List<NodeVolume> used = Volumes.withData(state, restore.getName());
    return used.size() == 1
            && used.getFirst().isLatest()
            && Volumes.isSingle(state, restore.getName())
        ? Optional.of(used.getFirst())
        : planned;
  }

  /**
   * Returns the changes that put a restored copy in the place of {@code source}.
   *
   * @param mark {@link VolumeMarks#NONE} if the data is not there
   */
  static List<Change> succeed(
      Snapshot state, VolumeRestore restore, Optional<NodeVolume> source, VolumeMark mark) {
    NodeId node = new NodeId(restore.getNodeId());
    List<Change> changes = new ArrayList<>();
    if (restore.hasBackup() || !isDispensable(state, restore)) {
      changes.addAll(
          VolumeChanges.restored(
              state,
              source,
              restore.getName(),
              node,
              mark,
              restore.getBackup().getLacksEarlierData()));
    } else {
      source.stream()
          .flatMap(copy -> Volumes.writers(state, copy).stream())
          .forEach(
              writer -> changes.add(new Change.Remove(StoredKinds.VOLUME_WRITERS, writer.id())));
    }
    source.stream()
        .flatMap(
            copy ->
                Stream.concat(
                    Stream.of(copy), Volumes.find(state, copy.name(), copy.dataLeftOn()).stream()))
        .filter(copy -> !copy.node().equals(node))
        .forEach(copy -> changes.add(retire(state, copy, restore)));
    return changes;
  }

  /** Without a record, a lost copy is found again when its node returns, and then conflicts. */
  private static Change retire(Snapshot state, NodeVolume old, VolumeRestore restore) {
    if (state.nodes().find(old.node()).filter(Node::isReady).isEmpty()) {
      return new Change.Remove(StoredKinds.VOLUMES, old.id());
    }
    boolean returned =
        restore.getSourceLost() && old.node().value().equals(restore.getSourceNodeId());
    return new Change.Put<>(
        StoredKinds.VOLUMES,
        old.resolved()
            .withDepartures(Map.of())
            .withState(returned ? NodeVolume.State.FOUND : NodeVolume.State.LEFT_BEHIND));
  }
}
