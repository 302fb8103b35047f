package dev.swarm.core.backup;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Slot;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.volume.CopyUse;
import dev.swarm.core.volume.RestoredNodes;
import dev.swarm.core.volume.UnfinishedInstalls;
import dev.swarm.core.volume.VolumeConflict;
import dev.swarm.core.volume.VolumeMarks;
import dev.swarm.core.volume.Volumes;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Kind;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.RecoveryKeys;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeRestore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Restores a whole swarm from a repository. The records of the lost nodes' volumes move to their
 * successors before the data does, so that no task starts without its data, however the restore
 * ends.
 */
public final class SwarmRecovery {
  public static final String UNLOCK_KEY_NOTE =
      "Autolock is on, so a restarted manager needs the unlock key from the time of the backup. Run"
          + " 'swarm unlock-key' now, and keep the key outside the swarm.";

  private SwarmRecovery() {}

  /**
   * Prepares a state that was read from a repository.
   *
   * @param saved the snapshot that has this state
   * @param keys may have newer credentials than the state
   */
  public static Snapshot opened(Snapshot kept, ResticSnapshot saved, RecoveryKeys keys)
      throws RejectedException {
    StoredBackup backup =
        BackupCatalog.latest(kept)
            .filter(latest -> BackupTargets.swarmId(kept).equals(keys.getRepository().getSwarmId()))
            .orElseThrow(
                () ->
                    new RejectedException(
                        Refuse.invalid("the snapshot is not a backup of this swarm")));
    BackupPlan.Builder plan = BackupCatalog.plan(kept).toBuilder();
    kept.nodes().keys().stream().sorted().forEach(id -> plan.addRestoredNodes(id.value()));
    plan.getTargetBuilder().getSettingsBuilder().clearCredentials();
    plan.getTargetBuilder().mergeFrom(BackupTargets.of(kept, keys));
    return BackupCatalog.after(
        kept,
        List.of(BackupCatalog.put(plan), BackupCatalog.put(backup.toBuilder().setState(saved))));
  }

  public static boolean isUnfinished(Snapshot state) {
    return BackupCatalog.plan(state).getRestoredNodesCount() > 0;
  }

  static Optional<BackupOperation> finished(Snapshot state) {
    return BackupCatalog.operations(state)
        .findFirst()
        .filter(last -> last.getKind() == Kind.RESTORE_SWARM && last.getPhase() == Phase.DONE);
  }

  /** Whether this state comes from an earlier attempt to restore a backup up to {@code at}. */
  public static boolean isAttemptOf(Snapshot state, RecoveryKeys keys, Instant at) {
    return BackupTargets.swarmId(state).equals(keys.getRepository().getSwarmId())
        && (isUnfinished(state) || finished(state).isPresent())
        && BackupCatalog.latest(state)
            .filter(backup -> backup.getTakenAt().getSeconds() <= at.getEpochSecond())
            .isPresent();
  }

  /** Whether both states were read from the same backup. */
  public static boolean isSameBackup(Snapshot one, Snapshot other) {
    return BackupCatalog.latest(one)
        .map(StoredBackup::getId)
        .equals(BackupCatalog.latest(other).map(StoredBackup::getId));
  }

  private static Optional<BackupOperation> lastAttempt(Snapshot state) {
    return BackupCatalog.operations(state)
        .findFirst()
        .filter(last -> last.getKind() == Kind.RESTORE_SWARM);
  }

  static void plan(
      Snapshot draft, ContinueRestoreRequest request, BackupOperation.Builder operation)
      throws RejectedException {
    Optional<BackupOperation> earlier =
        lastAttempt(draft).filter(last -> last.getWork().getSuccessorsCount() > 0);
    BackupWork.Builder work = operation.setPhase(Phase.RESTORING_IMAGES).getWorkBuilder();
    lastAttempt(draft).ifPresent(last -> work.addAllRestores(last.getWork().getRestoresList()));
    if (earlier.isPresent()) {
      work.putAllSuccessors(earlier.get().getWork().getSuccessorsMap());
      operation.addAllNotes(earlier.get().getNotesList());
      return;
    }
    List<Node> old =
        draft.nodes().stream().filter(node -> ReplacementNodeChooser.isOld(draft, node)).toList();
    Refuse.ifPresent(
        Checks.range(request.getNodes(), 0, Integer.MAX_VALUE, "the number of nodes")
            .or(
                () ->
                    Checks.each(
                        request.getNodeMapMap().keySet(),
                        name ->
                            Checks.refuseIf(
                                old.stream().noneMatch(node -> node.hostname().equals(name)),
                                "the backup has no node " + name))));
    if (BackupCatalog.plan(draft).getDrill()) {
      BackupSteps.note(operation, DrillRestore.NOTE);
    }
    if (draft.cluster().stream()
        .anyMatch(one -> one.object().getSpec().getEncryptionConfig().getAutoLockManagers())) {
      BackupSteps.note(operation, UNLOCK_KEY_NOTE);
    }
    BackupGaps.note(draft, operation);
    work.setNodes(
        request.toBuilder().setNodes(request.getNodes() == 0 ? old.size() : request.getNodes()));
    BackupCatalog.latest(draft)
        .ifPresent(
            backup ->
                BackupSteps.note(
                    operation,
                    "Restoring the backup of %s."
                        .formatted(Instant.ofEpochSecond(backup.getTakenAt().getSeconds()))));
  }

  /** Returns what the restore waits for before it maps the nodes. */
  public static Optional<String> awaited(Snapshot state, BackupOperation operation) {
    ContinueRestoreRequest wanted = operation.getWork().getNodes();
    ReplacementNodeChooser nodes = ReplacementNodeChooser.of(state);
    if (nodes.ready().size() < Math.max(1, wanted.getNodes())) {
      return Optional.of(
          "waiting for nodes to join: %d of %d are Ready"
              .formatted(nodes.ready().size(), wanted.getNodes()));
    }
    return nodes.awaited(wanted.getNodeMapMap());
  }

  public static Decision<Snapshot> mapNodes(BackupSteps steps) {
    return steps.step(
        (draft, context, operation) -> {
          if (awaited(draft, operation.build()).isPresent()) {
            return List.of();
          }
          BackupWork.Builder work = operation.setPhase(Phase.REPLACING_NODES).getWorkBuilder();
          if (work.getSuccessorsCount() > 0) {
            return List.of();
          }
          Map<Node, Node> replacements =
              ReplacementNodeChooser.of(draft).choose(work.getNodes().getNodeMapMap());
          List<Change> labels = ReplacementNodeChooser.inheritLabels(replacements);
          ReplacementNodeChooser.changedConstraints(
                  BackupCatalog.after(draft, labels), replacements)
              .forEach(note -> BackupSteps.note(operation, note));
          replacements.forEach(
              (old, next) -> {
                work.putSuccessors(old.id().value(), next.id().value());
                BackupSteps.note(
                    operation,
                    "Node %s replaces %s."
                        .formatted(
                            NodeNames.distinct(draft, next.id()),
                            NodeNames.distinct(draft, old.id())));
              });
          return labels;
        });
  }

  private static Optional<Node> nextLost(Snapshot state, BackupWork work) {
    return work.getSuccessorsMap().keySet().stream()
        .sorted()
        .flatMap(id -> state.nodes().find(new NodeId(id)).stream())
        .findFirst();
  }

  /** Hands one lost node's volumes to its successor and removes it, or ends the phase. */
  public static Decision<Snapshot> replaceNode(BackupSteps steps) {
    return steps.step(
        (draft, context, operation) -> {
          Node old = nextLost(draft, operation.getWork()).orElse(null);
          if (old == null) {
            operation.setPhase(Phase.INSTALLING);
            LeftoverVolumes.warnings(draft).forEach(note -> BackupSteps.note(operation, note));
            return checkSurvivors(draft, new RestorePlanner(draft, context), operation);
          }
          Node next =
              draft
                  .nodes()
                  .get(new NodeId(operation.getWork().getSuccessorsOrThrow(old.id().value())));
          if (next == null) {
            operation.getWorkBuilder().clearSuccessors();
            return BackupSteps.failure(draft, operation, "a new node was removed", context.now());
          }
          List<Change> changes = new ArrayList<>();
          RestorePlanner restores = new RestorePlanner(draft, context);
          for (NodeVolume copy : BackupCoverage.withData(draft)) {
            if (copy.node().equals(old.id())) {
              changes.addAll(handOver(draft, restores, copy, next, operation));
            }
          }
          changes.addAll(PathRestores.handOver(draft, restores, old, next, operation));
          return BackupSteps.concat(
              changes,
              NodeControl.removal(old, BackupCatalog.after(draft, changes), context.now()));
        });
  }

  /** A surviving node keeps its data, and gets the backup of the data that it no longer has. */
  private static List<Change> checkSurvivors(
      Snapshot draft, RestorePlanner restores, BackupOperation.Builder operation) {
    List<Change> changes = new ArrayList<>();
    for (NodeVolume copy : BackupCoverage.withData(draft)) {
      Node node = draft.nodes().get(copy.node());
      Optional<VolumeBackup> backup = restores.lastOf(copy);
      if (node == null
          || backup.isEmpty()
          || RestoredNodes.isNew(draft, node.id())
          || isPlanned(operation.getWork(), copy)) {
        continue;
      }
      if (!needsBackup(draft, restores, copy)) {
        BackupSteps.note(
            operation,
            "Node %s has reconnected, and keeps its present data. To return a volume to the backup, run 'swarm volume restore' afterwards."
                .formatted(NodeNames.distinct(draft, node.id())));
      } else {
        VolumeRestore restore =
            restores.restore(copy.name(), node.id(), backup.get(), Optional.of(copy)).build();
        changes.add(UnfinishedInstalls.begin(draft, restore, List.of()));
        operation.getWorkBuilder().addRestores(restore);
        BackupSteps.note(operation, restores.describe(restore, node));
      }
    }
    return changes;
  }

  private static boolean isPlanned(BackupWork work, NodeVolume copy) {
    return work.getRestoresList().stream()
        .anyMatch(
            one ->
                one.getName().equals(copy.name()) && one.getNodeId().equals(copy.node().value()));
  }

  /** Volumes that share a task must be from one time, so one unusable copy decides for all. */
  private static boolean needsBackup(Snapshot state, RestorePlanner restores, NodeVolume copy) {
    return BackupCoverage.group(state, copy).volumes().stream()
        .flatMap(name -> Volumes.find(state, name, copy.node()).stream())
        .filter(one -> restores.lastOf(one).isPresent())
        .anyMatch(one -> CopyUse.START.obstacle(state, one.name(), one.node()).isPresent());
  }

  private static List<Change> handOver(
      Snapshot draft,
      RestorePlanner restores,
      NodeVolume copy,
      Node next,
      BackupOperation.Builder operation) {
    // A survivor's continuation has already taken over. Its other copies count only without a
    // backup, and the node's removal then makes them current.
    Optional<NodeVolume> survivor =
        VolumeConflict.of(draft, copy.name()).stream()
            .filter(conflict -> conflict.first().equals(copy) && restores.lastOf(copy).isEmpty())
            .map(VolumeConflict::found)
            .filter(found -> draft.nodes().find(found.node()).filter(Node::isReady).isPresent())
            .findFirst();
    if (survivor.isPresent()) {
      BackupSteps.note(
          operation,
          "Volume %s keeps its data on node %s."
              .formatted(copy.name(), draft.nodeName(survivor.get().node())));
      return List.of();
    }
    String name = nameOn(draft, copy, next);
    if (Volumes.find(draft, name, next.id()).filter(NodeVolume::isLatest).isPresent()
        || yields(draft, copy, next, operation.getWork())) {
      BackupSteps.note(
          operation,
          "Node %1$s already has a copy of volume %2$s. To get that of %3$s too, run 'swarm volume restore --from %3$s --as NAME %2$s'."
              .formatted(next.name(), name, draft.nodeName(copy.node())));
      return List.of();
    }
    VolumeRestore restore =
        restores
            .restore(
                name,
                next.id(),
                restores.lastOf(copy).orElse(VolumeBackup.getDefaultInstance()),
                Optional.of(copy))
            .build();
    List<Change> changes =
        new ArrayList<>(
            VolumeRestores.succeed(draft, restore, Optional.of(copy), VolumeMarks.NONE));
    if (restore.hasBackup()) {
      changes.add(UnfinishedInstalls.begin(draft, restore, List.of()));
      operation
          .getWorkBuilder()
          .addRestores(restore.toBuilder().setSourceNodeId(next.id().value()));
    }
    if (restore.hasBackup() || Volumes.isMounted(draft, copy)) {
      BackupSteps.note(operation, restores.describe(restore, next));
    }
    return changes;
  }

  /** Whether the successor must keep the volume's name free for the copy that tasks use. */
  private static boolean yields(Snapshot state, NodeVolume copy, Node next, BackupWork work) {
    List<NodeVolume> used = Volumes.withData(state, copy.name());
    return !used.contains(copy)
        && used.stream()
            .anyMatch(
                other ->
                    next.id().value().equals(work.getSuccessorsMap().get(other.node().value())));
  }

  /** Returns the copy's name on another node, which differs if a template has the node's name. */
  private static String nameOn(Snapshot state, NodeVolume copy, Node next) {
    Slot slot = BackupCoverage.slotOf(state, copy);
    return Volumes.services(state, copy).stream()
        .flatMap(
            service ->
                BackupCoverage.mountsOf(state, copy, service)
                    .map(mount -> VolumeNames.of(mount, service.template(), slot, next)))
        .findFirst()
        .orElse(copy.name());
  }

  /**
   * Guards the decision that resumes orchestration. The operator may finish a failed restore, once
   * the tasks wait for the missing volumes.
   */
  public static Decision<Boolean> finishing(Decision<Boolean> resume) {
    return (draft, context) -> {
      if (!isUnfinished(draft)) {
        Verdict<Boolean> verdict = resume.decide(draft, context);
        return verdict instanceof Verdict.Accepted<Boolean> accepted
            ? Verdict.accept(
                BackupSteps.concat(
                    accepted.changes(),
                    PathRestores.onOwnDisks(BackupCatalog.after(draft, accepted.changes()))),
                accepted.reply())
            : verdict;
      }
      Optional<BackupOperation> last =
          lastAttempt(draft)
              .filter(
                  one ->
                      one.getPhase() == Phase.RESUMING
                          || (one.getPhase() == Phase.FAILED
                              && one.getWork().getSuccessorsCount() > 0
                              && nextLost(draft, one.getWork()).isEmpty()));
      if (last.isEmpty()) {
        return Verdict.reject(
            Refuse.precondition(
                "cannot finish the restore before its volumes have their nodes: repeat 'swarm"
                    + " restore --from', with --nodes if fewer nodes will join"));
      }
      Verdict<Boolean> verdict = resume.decide(draft, context);
      if (!(verdict instanceof Verdict.Accepted<Boolean> accepted)
          || BackupCatalog.after(draft, accepted.changes()).holdsStill()) {
        return verdict;
      }
      List<Change> changes = new ArrayList<>(accepted.changes());
      changes.add(
          BackupCatalog.put(
              BackupCatalog.plan(draft).toBuilder()
                  .clearRestoredNodes()
                  .setAttemptedAt(Durations.toWire(context.now()))));
      if (last.get().getPhase() == Phase.RESUMING) {
        BackupOperation.Builder operation = last.get().toBuilder();
        PathConflicts.open(BackupCatalog.after(draft, changes))
            .forEach(
                held ->
                    BackupSteps.note(
                        operation,
                        "Warning: %s; %s."
                            .formatted(
                                PathConflicts.describe(draft, held),
                                PathConflicts.remedy(draft, held))));
        changes.addAll(
            BackupSteps.end(
                draft,
                operation,
                Phase.DONE,
                BackupCatalog.plan(draft).getDrill()
                    ? "The swarm is restored as a drill, and its tasks are starting."
                    : "The swarm is restored, and its tasks are starting. It takes no backups until"
                        + " you "
                        + BackupCatalog.READ_ONLY_REMEDY
                        + ".",
                context.now()));
      }
      return Verdict.accept(changes, accepted.reply());
    };
  }
}
