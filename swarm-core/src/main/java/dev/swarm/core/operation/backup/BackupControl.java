package dev.swarm.core.operation.backup;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Kind;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.EnableBackupsResponse;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.VolumeBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Handles the requests that start a backup operation.
 *
 * @param requestId equal for all attempts of a request; empty if its client does not retry
 */
public record BackupControl(String requestId) {
  private static final int OPERATIONS_KEPT = 10;
  private static final int REQUEST_ID_CHARS_MAX = 64;
  private static final int RETRIES_MAX = 2;
  private static final Duration RETRY_AFTER = Duration.ofHours(1);

  /** Describes a new operation, and may change the plan. */
  interface Starter {
    void describe(
        Snapshot draft,
        Decision.Context context,
        BackupOperation.Builder operation,
        BackupPlan.Builder plan)
        throws RejectedException;
  }

  /**
   * Starts the first backup with new settings, or an update if they name no repository.
   *
   * @param fresh has the keys and the series for a new repository
   */
  public Decision<EnableBackupsResponse> enable(EnableBackupsRequest request, BackupTarget fresh) {
    Decision<EnableBackupsResponse> first =
        start(
            Kind.ENABLE,
            (draft, context, operation, plan) -> {
              Refuse.ifPresent(
                  OrchestrationPause.of(draft)
                      .map(pause -> Refuse.precondition(pause.refusal("enable backups"))));
              plan.setCandidate(
                  BackupTargets.resolve(draft, request, fresh, operation.getWorkBuilder()));
            },
            BackupControl::withRecoveryFile);
    if (!request.getNewAddress().isEmpty()) {
      return move(request);
    }
    return request.getSettings().getRepository().isEmpty() ? update(request) : first;
  }

  private Decision<EnableBackupsResponse> move(EnableBackupsRequest request) {
    return start(
        Kind.UPDATE,
        (draft, context, operation, plan) ->
            RepositoryMove.plan(draft, request, operation.getWorkBuilder()),
        (state, operation) ->
            EnableBackupsResponse.newBuilder()
                .setOperation(BackupReport.shown(operation))
                .setRecoveryFile(RepositoryMove.recoveryFile(state, operation, request))
                .build());
  }

  /**
   * Changes the settings. Only new credentials or a new image must first be tried against the
   * store. Other changes apply immediately, even if the store is unreachable or full.
   */
  private Decision<EnableBackupsResponse> update(EnableBackupsRequest request) {
    return start(
        Kind.UPDATE,
        (draft, context, operation, plan) -> {
          BackupSettings old = plan.getTarget().getSettings();
          BackupSettings settings = BackupTargets.updated(draft, request);
          operation.getWorkBuilder().setSettings(settings);
          if (settings.getCredentials().equals(old.getCredentials())
              && settings.getImage().equals(old.getImage())) {
            BackupSteps.update(draft, operation, plan, context.now());
          }
        },
        BackupControl::withRecoveryFile);
  }

  private static EnableBackupsResponse withRecoveryFile(Snapshot state, BackupOperation operation) {
    return EnableBackupsResponse.newBuilder()
        .setOperation(BackupReport.shown(operation))
        .setRecoveryFile(BackupTargets.recoveryFile(state, BackupSteps.target(state, operation)))
        .build();
  }

  public Decision<BackupOperation> run(RunBackupRequest request) {
    return start(
        Kind.BACKUP,
        (draft, context, operation, plan) -> {
          Refuse.ifPresent(
              OrchestrationPause.of(draft)
                  .map(pause -> Refuse.precondition(pause.refusal("take a backup"))));
          BackupTargets.refuseIfInherited(BackupCatalog.isReadOnly(draft));
          forget(draft, request.getForgetVolumesList(), plan);
          BackupSeries.beginRun(plan, operation.getId());
          plan.clearExtraRunAt();
          operation.getWorkBuilder().setRun(request);
        });
  }

  /**
   * Starts a backup of the state alone. It replaces a running backup, which may last for hours or
   * may have read the state already.
   */
  static Decision<BackupOperation> saveState() {
    Decision<BackupOperation> start =
        new BackupControl("")
            .start(
                Kind.BACKUP,
                (_, _, operation, plan) -> {
                  BackupSeries.beginRun(plan, operation.getId());
                  operation.getWorkBuilder().setStateOnly(true);
                });
    return (draft, context) -> {
      if (BackupCatalog.running(draft).filter(one -> one.getKind() == Kind.BACKUP).isEmpty()) {
        return start.decide(draft, context);
      }
      String why = "a resolve has cancelled the backup, which starts again in a minute";
      List<Change> cancelled = cancelRunning(draft, why, context.now());
      Verdict<BackupOperation> verdict =
          start.decide(BackupCatalog.after(draft, cancelled), context);
      return verdict instanceof Verdict.Accepted<BackupOperation> started
          ? Verdict.accept(BackupSteps.concat(cancelled, started.changes()), started.reply())
          : verdict;
    };
  }

  private static void forget(Snapshot draft, List<String> volumes, BackupPlan.Builder plan)
      throws RejectedException {
    Set<String> saved = BackupHistory.snapshots(draft).keySet();
    for (String name : volumes) {
      if (!saved.contains(name)) {
        throw new RejectedException(BackupChooser.noBackup(name));
      }
      plan.putForgottenVolumes(name, draft.index());
    }
    List.copyOf(plan.getForgottenVolumesMap().keySet()).stream()
        .filter(name -> !saved.contains(name))
        .forEach(plan::removeForgottenVolumes);
  }

  /** Fails the running operation, if there is one. */
  private static List<Change> cancelRunning(Snapshot draft, String why, Instant now) {
    Optional<BackupOperation> running = BackupCatalog.running(draft);
    if (running.isEmpty()) {
      return List.of();
    }
    return BackupSteps.end(draft, running.get().toBuilder(), Phase.FAILED, why, now);
  }

  public Decision<BackupOperation> restoreVolume(RestoreVolumeRequest request) {
    return start(
        Kind.RESTORE_VOLUME,
        (draft, context, operation, plan) ->
            new RestorePlanner(draft, context, operation).plan(request));
  }

  /** Answers with the restore that has just finished, if its client was interrupted. */
  public Decision<BackupOperation> continueRestore(ContinueRestoreRequest request) {
    Decision<BackupOperation> again =
        start(
            Kind.RESTORE_SWARM,
            (draft, context, operation, plan) -> {
              DrillRestore.chooseOutbound(plan, request);
              SwarmRecovery.plan(draft, request, operation);
            });
    return (draft, context) -> {
      Optional<BackupOperation> done = SwarmRecovery.finished(draft);
      if (done.isEmpty()) {
        return again.decide(draft, context);
      }
      Optional<Rejection> refusal = DrillRestore.refuseChangedOutbound(draft, request);
      return refusal.isPresent()
          ? Verdict.reject(refusal.get())
          : Verdict.accept(List.of(), after -> BackupReport.shown(done.get()));
    };
  }

  /** Returns when the next backup starts by itself. */
  public static Optional<Instant> due(Snapshot state) {
    BackupPlan plan = BackupCatalog.plan(state);
    if (!plan.getEnabled() || state.holdsStill() || BackupCatalog.isReadOnly(state)) {
      return Optional.empty();
    }
    Instant last = Durations.toJava(plan.getAttemptedAt());
    Instant scheduled = BackupTargets.next(plan.getTarget().getSettings(), last);
    Instant extra = Durations.toJava(plan.getExtraRunAt());
    if (plan.hasExtraRunAt() && extra.isBefore(scheduled)) {
      scheduled = extra;
    }
    Instant retry = last.plus(RETRY_AFTER);
    boolean retries =
        plan.getFailures() > 0 && plan.getFailures() <= RETRIES_MAX && !hasStoppedTasks(state);
    return Optional.of(retries && retry.isBefore(scheduled) ? retry : scheduled);
  }

  /**
   * Whether the last run has stopped tasks and saved their volume. Retries after another volume's
   * failure must not stop those tasks again and again in one night.
   */
  private static boolean hasStoppedTasks(Snapshot state) {
    Optional<String> last =
        BackupCatalog.operations(state)
            .filter(one -> one.getKind() == Kind.BACKUP || one.getKind() == Kind.ENABLE)
            .findFirst()
            .map(BackupOperation::getId);
    return BackupCatalog.latest(state).stream()
        .filter(backup -> last.equals(Optional.of(backup.getId())))
        .flatMap(backup -> backup.getVolumesList().stream())
        .anyMatch(
            volume -> volume.getMode() == VolumeBackup.Mode.STOP && volume.getError().isEmpty());
  }

  public static Decision<BackupOperation> runIfDue() {
    return (draft, context) ->
        due(draft).filter(at -> !at.isAfter(context.now())).isPresent()
            ? new BackupControl("")
                .run(RunBackupRequest.getDefaultInstance())
                .decide(draft, context)
            : Verdict.reject(Rejection.stale());
  }

  /**
   * Makes the decision that forces a new cluster also give up writing to all existing repositories.
   * The manager may be a clone, or on one side of a partition, so the original swarm may still run.
   */
  public static <R> Decision<R> forking(Decision<R> force) {
    return (draft, context) -> {
      Verdict<R> verdict = force.decide(draft, context);
      // A state that is too old to store a plan has no repository.
      if (!(verdict instanceof Verdict.Accepted<R> accepted)
          || draft.featureLevel() < StoredKinds.BACKUPS.featureLevel()) {
        return verdict;
      }
      List<Change> changes = new ArrayList<>(accepted.changes());
      boolean backsUp =
          BackupCatalog.running(draft).stream()
              .anyMatch(one -> one.getKind() == Kind.BACKUP || one.getKind() == Kind.ENABLE);
      if (backsUp) {
        String why = "the backup was cancelled, because a new cluster was forced";
        changes.addAll(cancelRunning(draft, why, context.now()));
      }
      changes.add(
          BackupCatalog.put(
              BackupCatalog.plan(draft).toBuilder()
                  .clearCandidate()
                  .setForkId(context.ids().next())));
      return Verdict.accept(changes, accepted.reply());
    };
  }

  public static Decision<BackupStatus> disable() {
    return (draft, context) -> {
      Optional<BackupOperation> running = BackupCatalog.running(draft);
      if (SwarmRecovery.isUnfinished(draft)
          || running.filter(one -> one.getPhase() == Phase.INSTALLING).isPresent()) {
        return Verdict.reject(
            Refuse.precondition("cannot disable backups during a restore: finish it first"));
      }
      // Without the keys, the restore could not be repeated.
      Optional<String> unfinished =
          BackupCoverage.unfinishedRestore(draft, BackupCoverage.withData(draft));
      if (unfinished.isPresent()) {
        return Verdict.reject(
            Refuse.precondition("cannot disable backups while " + unfinished.get()));
      }
      List<Change> changes =
          new ArrayList<>(cancelRunning(draft, "backups were disabled", context.now()));
      BackupPlan old = BackupCatalog.plan(draft);
      BackupPlan.Builder plan =
          old.toBuilder().clearEnabled().clearCandidate().clearFailure().clearFailures();
      plan.setTarget(
          BackupSteps.withoutSettings(old.getTarget()).toBuilder().clearPassword().clearStateKey());
      changes.addAll(BackupHistory.forgetAll(draft, plan));
      if (!draft.table(StoredKinds.BACKUPS).isEmpty()) {
        changes.add(BackupCatalog.put(plan));
      }
      return Verdict.accept(changes, after -> BackupReport.status(after, ""));
    };
  }

  private Decision<BackupOperation> start(Kind kind, Starter starter) {
    return start(kind, starter, (state, operation) -> BackupReport.shown(operation));
  }

  private <R> Decision<R> start(
      Kind kind, Starter starter, BiFunction<Snapshot, BackupOperation, R> reply) {
    return (draft, context) -> {
      Optional<BackupOperation> repeated =
          BackupCatalog.operations(draft)
              .filter(one -> one.getKind() == kind)
              .filter(one -> !requestId.isEmpty() && one.getWork().getRequestId().equals(requestId))
              .findFirst();
      if (repeated.isPresent()) {
        return Verdict.accept(List.of(), after -> reply.apply(draft, repeated.get()));
      }
      BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder();
      BackupOperation.Builder operation =
          BackupOperation.newBuilder()
              .setId(context.ids().next())
              .setKind(kind)
              .setStartedAt(Durations.toWire(context.now()))
              .setWork(BackupWork.newBuilder().setRequestId(requestId));
      try {
        Refuse.ifPresent(
            Checks.range(
                requestId.length(), 0, REQUEST_ID_CHARS_MAX, "the length of the request ID"));
        Refuse.ifPresent(obstacle(draft, kind).map(Refuse::precondition));
        starter.describe(withoutStops(draft), context, operation, plan);
      } catch (RejectedException e) {
        return Verdict.reject(e.rejection());
      }
      if (BackupCatalog.running(draft).filter(one -> one.getKind() == Kind.BACKUP).isPresent()) {
        BackupSteps.note(
            operation, "Warning: this restore cancels the backup that is in progress.");
      }
      List<Change> changes =
          new ArrayList<>(
              cancelRunning(draft, "a restore has replaced this operation", context.now()));
      List<String> ids = new ArrayList<>(plan.getOperationIdsList());
      if (ids.size() >= OPERATIONS_KEPT) {
        changes.add(
            new Change.Remove(StoredKinds.BACKUPS, BackupObject.operationId(ids.removeFirst())));
      }
      changes.add(
          BackupCatalog.put(
              plan.clearOperationIds().addAllOperationIds(ids).addOperationIds(operation.getId())));
      changes.add(BackupCatalog.put(operation));
      R answer = reply.apply(BackupCatalog.after(draft, changes), operation.build());
      return Verdict.accept(changes, after -> answer);
    };
  }

  /** A restore cancels a running backup, so the tasks that the backup holds are no obstacle. */
  private static Snapshot withoutStops(Snapshot draft) {
    return BackupCatalog.running(draft)
        .filter(one -> one.getKind() == Kind.BACKUP)
        .map(one -> BackupCatalog.after(draft, VolumeRestores.release(draft, one.getId())))
        .orElse(draft);
  }

  private static Optional<String> obstacle(Snapshot draft, Kind kind) {
    if (SwarmRecovery.isUnfinished(draft) != (kind == Kind.RESTORE_SWARM)) {
      return Optional.of(
          kind == Kind.RESTORE_SWARM
              ? "the swarm is not being restored from a repository"
              : "the swarm is being restored: repeat 'swarm restore --from' first");
    }
    if (kind != Kind.ENABLE && kind != Kind.UPDATE && !BackupCatalog.plan(draft).getEnabled()) {
      return Optional.of(
          "backups are not enabled: run 'swarm backup enable REPOSITORY --recovery-file FILE'"
              + " first");
    }
    if (Drill.isOn(draft) && (kind == Kind.ENABLE || kind == Kind.BACKUP)) {
      return Optional.of("cannot take backups: " + Drill.REASON);
    }
    return BackupCatalog.running(draft)
        .filter(one ->
            kind != Kind.RESTORE_SWARM
                && !(kind == Kind.RESTORE_VOLUME && one.getKind() == Kind.BACKUP))
        .map(one -> "a backup or a restore is running: wait for it to end; see 'swarm backup ls'");
  }
}
