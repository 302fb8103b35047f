package dev.swarm.core.operation.backup;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Kind;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.RecoveryKeys;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeRestore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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
    Optional<StoredBackup> backup = BackupCatalog.latest(kept);
    if (backup.isEmpty()
        || !BackupTargets.swarmId(kept).equals(keys.getRepository().getSwarmId())) {
      throw new RejectedException(Refuse.invalid("the snapshot is not a backup of this swarm"));
    }
    BackupPlan.Builder plan = BackupCatalog.plan(kept).toBuilder();
    kept.nodes().keys().stream().sorted().forEach(id -> plan.addRestoredNodes(id.value()));
    BackupTarget filed = BackupTargets.of(keys);
    BackupHistory.keepCredentials(plan, filed.getSettings());
    plan.getTargetBuilder().getSettingsBuilder().clearCredentials();
    plan.getTargetBuilder().mergeFrom(filed);
    return BackupCatalog.after(
        kept,
        List.of(
            BackupCatalog.put(plan), BackupCatalog.put(backup.get().toBuilder().setState(saved))));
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

  /** Whether {@code earlier} was read from one of the backups that {@code later} lists. */
  public static boolean isInHistoryOf(Snapshot earlier, Snapshot later) {
    String id = BackupCatalog.latest(earlier).orElseThrow().getId();
    return BackupCatalog.stored(later).stream().anyMatch(backup -> backup.getId().equals(id));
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
    Refuse.ifPresent(Checks.range(request.getNodes(), 0, Integer.MAX_VALUE, "the number of nodes"));
    for (String name : request.getNodeMapMap().keySet()) {
      if (old.stream().noneMatch(node -> node.hostname().equals(name))) {
        throw new RejectedException(Refuse.invalid("the backup has no node " + name));
      }
    }
    work.setNodes(
        request.toBuilder().setNodes(request.getNodes() == 0 ? old.size() : request.getNodes()));
    describeBackup(draft, operation);
  }

  private static void describeBackup(Snapshot draft, BackupOperation.Builder operation) {
    if (draft.cluster().stream()
        .anyMatch(one -> one.object().getSpec().getEncryptionConfig().getAutoLockManagers())) {
      BackupSteps.note(operation, UNLOCK_KEY_NOTE);
    }
    BackupGaps.note(draft, operation);
    Optional<StoredBackup> backup = BackupCatalog.latest(draft);
    if (backup.isPresent()) {
      BackupSteps.note(
          operation, "Restoring the backup of %s.".formatted(BackupDates.of(backup.get())));
      BackupDates.warnings(draft, backup.get(), Durations.toJava(operation.getStartedAt()))
          .forEach(warning -> BackupSteps.note(operation, warning));
    }
  }

  /** Returns what the restore waits for before it can choose each lost node's successor. */
  public static Optional<String> awaited(Snapshot state, BackupOperation operation) {
    ContinueRestoreRequest wanted = operation.getWork().getNodes();
    // A running node must not be replaced by mistake, because its data is newer than the backup.
    List<Node> waiting =
        ReadmissionGate.waiting(state).stream()
            .filter(node -> !wanted.containsNodeMap(node.hostname()))
            .toList();
    if (!waiting.isEmpty()) {
      return Optional.of(
          "waiting for %s to reconnect. Readmit each node that still belongs to the swarm: run 'swarm node readmit NODE'. If a node was removed after the backup, repeat the restore with --map NODE=NEW"
              .formatted(ReadmissionGate.describe(waiting)));
    }
    ReplacementNodeChooser nodes = ReplacementNodeChooser.of(state);
    if (nodes.ready().size() < Math.max(1, wanted.getNodes())) {
      return Optional.of(
          "waiting for nodes to join: %d of %d are Ready"
              .formatted(nodes.ready().size(), wanted.getNodes()));
    }
    return nodes.awaited(wanted.getNodeMapMap());
  }

  public static Decision<Snapshot> mapNodes(BackupSteps steps) {
    return steps.step((draft, context, operation) -> {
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
      ReplacementNodeChooser.changedConstraints(BackupCatalog.after(draft, labels), replacements)
          .forEach(note -> BackupSteps.note(operation, note));
      replacements.forEach((old, next) -> recordSuccessor(draft, old.id(), next.id(), operation));
      return labels;
    });
  }

  private static void recordSuccessor(
      Snapshot state, NodeId old, NodeId next, BackupOperation.Builder operation) {
    operation.getWorkBuilder().putSuccessors(old.value(), next.value());
    BackupSteps.note(
        operation,
        "Node %s replaces %s."
            .formatted(NodeNames.distinct(state, next), NodeNames.distinct(state, old)));
  }

  private static Optional<Node> nextLost(Snapshot state, BackupWork work) {
    return work.getSuccessorsMap().keySet().stream()
        .sorted()
        .flatMap(id -> state.nodes().find(new NodeId(id)).stream())
        .findFirst();
  }

  /** Hands one lost node's volumes to its successor and removes it, or ends the phase. */
  public static Decision<Snapshot> replaceNode(BackupSteps steps) {
    return steps.step((draft, context, operation) -> {
      Optional<NodeId> removed = nextRemoved(draft, operation.getWork());
      if (removed.isPresent()) {
        return replaceRemoved(draft, context, operation, removed.get());
      }
      Node old = nextLost(draft, operation.getWork()).orElse(null);
      if (old == null) {
        operation.setPhase(Phase.INSTALLING);
        LeftoverVolumes.warnings(draft).forEach(note -> BackupSteps.note(operation, note));
        return new NodeDataPlanner(draft, context, operation).checkSurvivors();
      }
      String successor = operation.getWork().getSuccessorsOrThrow(old.id().value());
      Node next = draft.nodes().find(new NodeId(successor)).orElseThrow();
      List<Change> changes = new ArrayList<>(VolumeChanges.unreportedWrites(draft, old));
      Snapshot recorded = BackupCatalog.after(draft, changes);
      changes.addAll(new NodeDataPlanner(recorded, context, operation).handOver(old, next));
      Snapshot handedOver = BackupCatalog.after(draft, changes);
      changes.addAll(NodeControl.removalAfterHandOver(old, handedOver, context.now()));
      return changes;
    });
  }

  /** Returns a node that the operator has removed after this restore gave it data. */
  private static Optional<NodeId> nextRemoved(Snapshot state, BackupWork work) {
    return Stream.concat(
            work.getSuccessorsMap().values().stream(),
            work.getRestoresList().stream().map(VolumeRestore::getNodeId))
        .map(NodeId::new)
        .filter(node -> !state.nodes().contains(node))
        .sorted()
        .findFirst();
  }

  private static List<Change> replaceRemoved(
      Snapshot draft, Decision.Context context, BackupOperation.Builder operation, NodeId removed) {
    Map<String, String> successors = operation.getWork().getSuccessorsMap();
    List<NodeId> chosen = successors.values().stream().map(NodeId::new).toList();
    Node next = ReplacementNodeChooser.of(draft).leastUsed(chosen).orElse(null);
    if (next == null) {
      String why =
          "node %s was removed, and no other node can take its data: join one, and repeat the command"
              .formatted(removed.value());
      return BackupSteps.failure(draft, operation, why, context.now());
    }
    BackupSteps.note(
        operation,
        "Node %s replaces the removed node %s. It does not get that node's labels, so add those that constraints need."
            .formatted(NodeNames.distinct(draft, next.id()), removed.value()));
    List<Change> changes = new NodeDataPlanner(draft, context, operation).reassign(removed, next);
    for (String lost : successors.keySet()) {
      if (removed.value().equals(successors.get(lost))) {
        operation.getWorkBuilder().putSuccessors(lost, next.id().value());
      }
    }
    operation.getWorkBuilder().putSuccessors(removed.value(), next.id().value());
    return changes;
  }

  /**
   * Wraps the decision that resumes orchestration, and ends the restore with it. A failed restore
   * may be finished too, once every lost node has been replaced, because the tasks then wait for
   * the volumes that are missing.
   */
  public static Decision<Boolean> finishing(Decision<Boolean> resume) {
    return (draft, context) -> {
      if (!isUnfinished(draft)) {
        Optional<Rejection> refusal = ReadmissionGate.refusalOfFinish(draft);
        return refusal.isPresent()
            ? Verdict.reject(refusal.get())
            : withPathsOnOwnDisks(draft, resume.decide(draft, context));
      }
      Optional<BackupOperation> last = lastAttempt(draft).filter(one -> canFinish(draft, one));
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
      changes.addAll(
          RepeatedRestores.begin(
              BackupCatalog.after(draft, changes), last.get().getWork().getRestoresList()));
      if (last.get().getPhase() == Phase.RESUMING) {
        Snapshot resumed = BackupCatalog.after(draft, changes);
        changes.addAll(end(draft, resumed, last.get().toBuilder(), context.now()));
      }
      return Verdict.accept(changes, accepted.reply());
    };
  }

  private static Verdict<Boolean> withPathsOnOwnDisks(Snapshot draft, Verdict<Boolean> verdict) {
    if (!(verdict instanceof Verdict.Accepted<Boolean> accepted)) {
      return verdict;
    }
    List<Change> paths = PathRestores.onOwnDisks(BackupCatalog.after(draft, accepted.changes()));
    return Verdict.accept(BackupSteps.concat(accepted.changes(), paths), accepted.reply());
  }

  private static boolean canFinish(Snapshot state, BackupOperation attempt) {
    if (attempt.getPhase() == Phase.FAILED) {
      return attempt.getWork().getSuccessorsCount() > 0
          && nextLost(state, attempt.getWork()).isEmpty();
    }
    return attempt.getPhase() == Phase.RESUMING;
  }

  private static List<Change> end(
      Snapshot draft, Snapshot resumed, BackupOperation.Builder operation, Instant now) {
    for (HeldPath path : PathConflicts.open(resumed).toList()) {
      BackupSteps.note(
          operation,
          "Warning: %s; %s."
              .formatted(PathConflicts.describe(draft, path), PathConflicts.remedy(draft, path)));
    }
    SkippedJobs.warnings(draft).forEach(note -> BackupSteps.note(operation, note));
    BackupPlan plan = BackupCatalog.plan(draft);
    if (plan.getDrill()) {
      BackupSteps.note(operation, DrillRestore.note(plan));
    }
    String message =
        plan.getDrill()
            ? "The swarm is restored as a drill, and its tasks are starting."
            : "The swarm is restored, and its tasks are starting. It takes no backups until you "
                + BackupCatalog.READ_ONLY_REMEDY
                + ".";
    return BackupSteps.end(draft, operation, Phase.DONE, message, now);
  }
}
