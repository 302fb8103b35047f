package dev.swarm.core.operation.backup;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.RejectedBackups;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Kind;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The steps that the leader records for an operation. A step is rejected unless the operation is
 * still in the phase in which the leader found it.
 */
public record BackupSteps(String id, Phase phase) {
  /**
   * Above this number of snapshots, a backup warns. A node's listing of the repository has room for
   * only about a quarter more.
   */
  private static final int SNAPSHOTS_MAX = 25_000;

  private static final int NOTES_MAX = 100;
  private static final int MESSAGE_BYTES_MAX = 2000;

  /** Returns a step's other changes. It may change the operation, which is stored afterwards. */
  interface Step {
    List<Change> take(Snapshot draft, Decision.Context context, BackupOperation.Builder operation);
  }

  public static BackupSteps of(BackupOperation operation) {
    return new BackupSteps(operation.getId(), operation.getPhase());
  }

  public Optional<BackupOperation> current(Snapshot state) {
    return BackupCatalog.operation(state, id).filter(one -> one.getPhase() == phase);
  }

  /** Whether the operation came with a backup file, so that nothing of its work is certain. */
  public boolean predatesRestore(Snapshot state) {
    return state
        .table(StoredKinds.BACKUPS)
        .find(BackupObject.operationId(id))
        .filter(object -> object.meta().version() < Generations.restoredAt(state))
        .isPresent();
  }

  public static BackupTarget target(Snapshot state, BackupOperation operation) {
    BackupPlan plan = BackupCatalog.plan(state);
    if (operation.getWork().hasSettings()) {
      BackupTarget.Builder target =
          plan.getTarget().toBuilder().setSettings(operation.getWork().getSettings());
      BackupHistory.movedBy(plan, operation.getWork())
          .ifPresent(earlier ->
              target
                  .setPassword(earlier.getRepository().getPassword())
                  .setRepositoryId(earlier.getRepositoryId()));
      return target.build();
    }
    return operation.getKind() == Kind.ENABLE && plan.hasCandidate()
        ? plan.getCandidate()
        : plan.getTarget();
  }

  /** Returns the fields that all jobs of an operation share. */
  public static BackupJob job(Snapshot state, BackupOperation operation) {
    BackupTarget target = target(state, operation);
    return BackupJob.newBuilder()
        .setOperationId(operation.getId())
        .setRepository(BackupTargets.repository(state, target))
        .setTag(target.getSeries())
        .addAllEarlierTags(BackupCatalog.plan(state).getEarlierSeriesList())
        .setPauseLimit(target.getSettings().getPauseLimit())
        .build();
  }

  Decision<Snapshot> step(Step step) {
    return (draft, context) -> {
      BackupOperation.Builder operation =
          current(draft).map(BackupOperation::toBuilder).orElse(null);
      if (operation == null) {
        return Verdict.reject(Refuse.precondition("the operation has ended"));
      }
      List<Change> changes = new ArrayList<>(step.take(draft, context, operation));
      changes.add(BackupCatalog.put(operation));
      return Verdict.accept(changes, after -> after);
    };
  }

  public Decision<Snapshot> advance(Phase next) {
    return step((draft, context, operation) -> {
      operation.setPhase(next);
      return List.of();
    });
  }

  /** Stores an update's settings, with which the leader has opened the repository. */
  public Decision<Snapshot> updated() {
    return step((draft, context, operation) -> {
      BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder();
      update(draft, operation, plan, context.now());
      return List.of(BackupCatalog.put(plan));
    });
  }

  /** Moves an update's settings to the plan, and ends the update. */
  static void update(
      Snapshot draft, BackupOperation.Builder operation, BackupPlan.Builder plan, Instant now) {
    store(operation.getWork().getSettings(), plan, now);
    var _ = end(draft, operation, Phase.DONE, "The backup settings are updated.", now);
  }

  static void store(BackupSettings settings, BackupPlan.Builder plan, Instant now) {
    BackupSettings old = plan.getTarget().getSettings();
    if (!settings.getSchedule().equals(old.getSchedule())
        || !settings.getTimeZone().equals(old.getTimeZone())) {
      // The new schedule's past times are not missed backups.
      plan.setAttemptedAt(Durations.toWire(now));
    }
    plan.getTargetBuilder().setSettings(settings);
  }

  public Decision<Snapshot> pausedHealthCheck(List<VolumeBackup> group) {
    List<String> paused =
        group.stream()
            .filter(one -> one.getMode() == Mode.PAUSE)
            .map(VolumeBackup::getName)
            .toList();
    return step((draft, context, operation) -> {
      note(
          operation,
          "Warning: each backup of volume %s pauses a container with a health check. Docker Engine then calls the container unhealthy until its next check, so a proxy such as Traefik's Docker provider sends it no requests. If you use one, shorten the check's interval."
              .formatted(String.join(", ", paused)));
      return List.of();
    });
  }

  /** Gives each failed volume its last snapshot in the operation's repository. */
  public Decision<Snapshot> volumesSaved(List<VolumeBackup> results) {
    return step((draft, context, operation) -> recordVolumes(draft, operation, results));
  }

  private List<Change> recordVolumes(
      Snapshot draft, BackupOperation.Builder operation, List<VolumeBackup> results) {
    List<VolumeBackup> failed =
        results.stream().filter(volume -> !volume.getError().isEmpty()).toList();
    String gaps = summary(failed.stream().map(BackupSteps::describeFailure).toList());
    BackupPlan plan = BackupCatalog.plan(draft);
    Map<String, List<VolumeBackup>> older = BackupCatalog.snapshots(draft);
    boolean sameRepository =
        RepositoryIdentity.isSame(plan.getTarget(), target(draft, operation.build()));
    BackupWork.Builder work = operation.setPhase(Phase.SAVING_STATE).getWorkBuilder().setGaps(gaps);
    for (VolumeBackup volume : results) {
      VolumeBackup.Builder saved = volume.toBuilder();
      if (sameRepository && !volume.getError().isEmpty()) {
        BackupCatalog.lastOf(volume, older).ifPresent(last -> copySnapshot(last, saved));
      }
      if (EmptiedData.isEmptied(draft, volume, work.getRun().getForgetVolumesList())) {
        saved.setLacksEarlierData(true);
        note(
            operation,
            "Warning: %s; %s."
                .formatted(
                    EmptiedData.describe(volume.getName(), volume.getNodeName()),
                    EmptiedData.remedy(volume.getName())));
      }
      work.addSaved(saved);
    }
    // An earlier leader may have stopped the tasks of a group that has changed since.
    return VolumeRestores.release(draft, id);
  }

  private static String describeFailure(VolumeBackup volume) {
    return "cannot back up %s on node %s: %s"
        .formatted(HostData.describe(volume.getName()), volume.getNodeName(), volume.getError());
  }

  private static void copySnapshot(VolumeBackup from, VolumeBackup.Builder to) {
    to.setSnapshot(from.getSnapshot().toBuilder().clearAddedBytes())
        .setTakenAt(from.getTakenAt())
        .setLacksEarlierData(from.getLacksEarlierData());
  }

  /** Shortens a list of failures to its first ones. */
  public static String summary(List<String> failures) {
    int shown = Math.min(failures.size(), 3);
    return String.join("; ", failures.subList(0, shown))
        + (shown < failures.size() ? "; and %d more".formatted(failures.size() - shown) : "");
  }

  /** Returns the state to save: the one in which this backup is recorded, and has ended. */
  public Snapshot stateToSave(Snapshot state, Instant at) {
    BackupOperation.Builder operation = current(state).orElseThrow().toBuilder();
    List<Change> changes =
        new ArrayList<>(recorded(state, operation, at, ResticSnapshot.getDefaultInstance(), ""));
    changes.addAll(end(state, operation, Phase.DONE, "", at));
    return BackupCatalog.after(state, changes);
  }

  /** Returns why a backup must not count, if the repository lacks one of its new snapshots. */
  public static Optional<String> unlisted(
      BackupOperation operation, ResticSnapshot state, Map<String, Boolean> listed) {
    return Stream.concat(
            Stream.of(state),
            operation.getWork().getSavedList().stream()
                .filter(volume -> volume.hasSnapshot() && volume.getError().isEmpty())
                .map(VolumeBackup::getSnapshot))
        .filter(snapshot -> !listed.getOrDefault(snapshot.getId(), false))
        .findFirst()
        .map(snapshot -> "the repository does not list the new snapshot " + snapshot.getId());
  }

  /**
   * Records the backup.
   *
   * @param lostImages the pushed images that no manager has
   */
  public Decision<Snapshot> stateSaved(Instant at, ResticSnapshot saved, List<String> lostImages) {
    return step((draft, context, operation) -> {
      String failure = noteLostImages(operation, lostImages);
      List<Change> changes = recorded(draft, operation, at, saved, failure);
      if (operation.getWork().getStateOnly()) {
        String outcome = "The state is saved, with the volumes of the previous backup.";
        return concat(changes, end(draft, operation, Phase.DONE, outcome, context.now()));
      }
      Snapshot after = BackupCatalog.after(draft, changes);
      noteUndecided(after, operation);
      if (operation.getKind() == Kind.ENABLE) {
        BackupGaps.note(after, operation);
        String outcome = outcomeOfEnabling(incompleteness(operation.getWork()));
        return concat(changes, end(draft, operation, Phase.DONE, outcome, context.now()));
      }
      BackupWork.Builder work = operation.setPhase(Phase.VERIFYING).getWorkBuilder().clearSaved();
      if (!lostImages.isEmpty() && work.getGaps().isEmpty()) {
        work.setGaps("it lacks a pushed image");
      }
      return changes;
    });
  }

  private static void noteUndecided(Snapshot state, BackupOperation.Builder operation) {
    List<Gap> gaps = BackupGaps.undecided(state);
    BackupGaps.note(gaps.stream().map(Gap::describe).toList(), operation);
    operation
        .getWorkBuilder()
        .setUndecided(Excerpt.of(BackupGaps.summary(gaps), MESSAGE_BYTES_MAX));
  }

  /** Returns why the backup is incomplete, or an empty string. */
  static String incompleteness(BackupWork work) {
    if (work.getUndecided().isEmpty()) {
      return work.getGaps();
    }
    String undecided = "some data needs your decision: " + work.getUndecided();
    return work.getGaps().isEmpty() ? undecided : work.getGaps() + "; " + undecided;
  }

  /** Returns the failure for the plan, which is empty if no image is lost. */
  private static String noteLostImages(BackupOperation.Builder operation, List<String> images) {
    if (images.isEmpty()) {
      return "";
    }
    for (String image : images) {
      note(
          operation, "The backup lacks image %s, which no reachable manager has.".formatted(image));
    }
    return "the last backup lacks pushed images that no reachable manager has: " + summary(images);
  }

  private static String outcomeOfEnabling(String gaps) {
    if (gaps.isEmpty()) {
      return "Backups are enabled: the first backup and its trial restore succeeded.";
    }
    return "backups are enabled, but the first backup is incomplete: " + gaps;
  }

  private static List<Change> recorded(
      Snapshot draft,
      BackupOperation.Builder operation,
      Instant at,
      ResticSnapshot saved,
      String failure) {
    BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder();
    BackupTarget target = target(draft, operation.build());
    List<Change> changes = new ArrayList<>();
    if (operation.getKind() == Kind.ENABLE) {
      if (!RepositoryIdentity.isSame(plan.getTarget(), target)) {
        changes.addAll(BackupHistory.leave(draft, plan, target));
        plan.clearDamage().clearExpiredSnapshots().clearEarlierSeries();
        ReadBackRotation.begin(plan, at);
      }
      plan.setEnabled(true).setTarget(target).clearCandidate();
      plan.setFailures(operation.getWork().getGaps().isEmpty() ? 0 : 1);
    }
    if (operation.getKind() == Kind.BACKUP) {
      // A resolve cancels a running backup, so this one has begun after all choices.
      plan.clearUnsavedChoices();
    }
    List<VolumeBackup> volumes;
    if (operation.getWork().getStateOnly()) {
      volumes = ChoiceBackups.repeatedVolumes(draft);
    } else {
      volumes = operation.getWork().getSavedList();
      RejectedBackups.addOvertaken(draft, volumes, plan, at);
      plan.setFailure(failure).setAttemptedAt(Durations.toWire(at));
    }
    changes.add(BackupCatalog.put(plan));
    changes.add(
        BackupCatalog.put(
            StoredBackup.newBuilder()
                .setId(operation.getId())
                .setIndex(draft.index())
                .setTakenAt(Durations.toWire(at))
                .setState(saved)
                .addAllVolumes(volumes)));
    return changes;
  }

  /** Returns the part of the data to verify, such as "2/7", or an empty string if none is due. */
  public static String partToVerify(Snapshot state, BackupOperation operation) {
    return new ReadBackRotation(state, operation).part();
  }

  /**
   * The phase repeats while more data is due. No backup expires while the repository is damaged.
   */
  public Decision<Snapshot> verified(BackupJobStatus result) {
    return step((draft, context, operation) -> {
      BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder();
      if (result.getLocked()) {
        return finish(draft, operation, plan, true, context.now());
      }
      plan.setDamage(result.getDamage());
      if (!result.getDamage().isEmpty()) {
        return finish(draft, operation, plan, false, context.now());
      }
      boolean moreIsDue = new ReadBackRotation(draft, operation.build()).recordIntact(plan);
      operation.setPhase(moreIsDue ? Phase.VERIFYING : Phase.EXPIRING);
      return List.of(BackupCatalog.put(plan));
    });
  }

  /**
   * Applies the retention, and stores the snapshots to forget in the plan.
   *
   * @param listed as in {@link BackupJobStatus}
   */
  public Decision<Snapshot> expire(Map<String, Boolean> listed) {
    return step((draft, context, operation) -> {
      if (listed.size() > SNAPSHOTS_MAX) {
        note(
            operation,
            "Warning: the repository has %d snapshots, but Swarm supports %d. Keep fewer backups, or further ones will fail."
                .formatted(listed.size(), SNAPSHOTS_MAX));
      }
      return new BackupRetention(draft, listed).apply();
    });
  }

  public Decision<Snapshot> expired(boolean locked) {
    return step((draft, context, operation) -> {
      BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder();
      if (!locked) {
        plan.clearExpiredSnapshots();
      }
      return finish(draft, operation, plan, locked, context.now());
    });
  }

  private static List<Change> finish(
      Snapshot draft,
      BackupOperation.Builder operation,
      BackupPlan.Builder plan,
      boolean locked,
      Instant now) {
    if (locked) {
      note(
          operation,
          "Another restic process has locked the repository, so the next backup verifies it and"
              + " removes old backups.");
    }
    String problem = problem(plan.getDamage(), incompleteness(operation.getWork()));
    // A retry would not save the data that needs a decision.
    boolean hasFailed = !plan.getDamage().isEmpty() || !operation.getWork().getGaps().isEmpty();
    plan.setAttemptedAt(Durations.toWire(now)).setFailures(hasFailed ? plan.getFailures() + 1 : 0);
    String message = problem.isEmpty() ? "The backup is complete." : problem;
    return concat(
        List.of(BackupCatalog.put(plan)),
        end(draft, operation, hasFailed ? Phase.FAILED : Phase.DONE, message, now));
  }

  private static String problem(String damage, String gaps) {
    if (!damage.isEmpty()) {
      return "the repository is damaged: " + damage;
    }
    return gaps.isEmpty() ? "" : "the backup is incomplete: " + gaps;
  }

  public Decision<Snapshot> fail(String why) {
    return step((draft, context, operation) -> failure(draft, operation, why, context.now()));
  }

  static List<Change> failure(
      Snapshot draft, BackupOperation.Builder operation, String cause, Instant now) {
    String why = Excerpt.of(cause, MESSAGE_BYTES_MAX);
    BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder();
    String message =
        switch (operation.getKind()) {
          case BACKUP -> {
            plan.setAttemptedAt(Durations.toWire(now)).setFailures(plan.getFailures() + 1);
            plan.setFailure(describeFailedBackup(operation.getPhase(), why));
            yield plan.getFailure();
          }
          case ENABLE -> {
            if (RepositoryIdentity.hasMoved(operation.build())) {
              // A new repository at that address must not get the recovery file's keys.
              plan.clearCandidate();
            } else {
              plan.setCandidate(withoutSettings(plan.getCandidate()));
            }
            yield "the backup settings are unchanged: " + why;
          }
          case UPDATE -> "the backup settings are unchanged: " + why;
          case RESTORE_VOLUME, UNRECOGNIZED ->
              "the restore failed: " + why + VolumeRestores.remedy(draft, operation.getWork());
          case RESTORE_SWARM ->
              "the restore is unfinished, and orchestration is still paused: " + why;
        };
    return concat(
        List.of(BackupCatalog.put(plan)), end(draft, operation, Phase.FAILED, message, now));
  }

  private static String describeFailedBackup(Phase phase, String why) {
    if (phase == Phase.VERIFYING || phase == Phase.EXPIRING) {
      return "the backup was saved, but the repository's upkeep failed: " + why;
    }
    return "the backup failed: " + why;
  }

  static BackupTarget withoutSettings(BackupTarget target) {
    return target.toBuilder()
        .setSettings(
            BackupSettings.newBuilder().setRepository(target.getSettings().getRepository()))
        .build();
  }

  /** Ends an operation, and releases the tasks that no unfinished install holds. */
  static List<Change> end(
      Snapshot draft,
      BackupOperation.Builder operation,
      Phase outcome,
      String message,
      Instant now) {
    operation
        .setPhase(outcome)
        .setMessage(message)
        .setEndedAt(Durations.toWire(now))
        .getWorkBuilder()
        .clearSettings()
        .clearSaved();
    return concat(
        VolumeRestores.release(draft, operation.getId()), List.of(BackupCatalog.put(operation)));
  }

  static void note(BackupOperation.Builder operation, String note) {
    if (operation.getNotesCount() < NOTES_MAX && !operation.getNotesList().contains(note)) {
      operation.addNotes(Excerpt.of(note, MESSAGE_BYTES_MAX));
    }
  }

  static List<Change> concat(List<Change> first, List<Change> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
