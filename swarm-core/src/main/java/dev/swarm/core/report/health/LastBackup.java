package dev.swarm.core.report.health;

import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupDates;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.RecordBackupResponse;
import dev.swarm.v1.RemedyAction;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Records when the swarm was last backed up, and reports a backup that is too old. */
public final class LastBackup {
  /** Allows weekly backups. */
  static final Duration AGE_MAX = Duration.ofDays(8);

  private static final Duration RUN_MARGIN = Duration.ofHours(1);

  private LastBackup() {}

  static Optional<Instant> of(Snapshot state) {
    if (BackupCatalog.plan(state).getEnabled()) {
      return BackupCatalog.latest(state).map(backup -> Durations.toJava(backup.getTakenAt()));
    }
    return state
        .cluster()
        .filter(cluster -> cluster.object().hasLastBackupAt())
        .map(cluster -> Durations.toJava(cluster.object().getLastBackupAt()));
  }

  /**
   * Returns the time at which the last backup becomes too old. With a repository, that is an hour
   * after the second scheduled run that follows it.
   */
  static Optional<Instant> overdueAt(Snapshot state) {
    BackupPlan plan = BackupCatalog.plan(state);
    BackupSettings settings = plan.getTarget().getSettings();
    return of(state)
        .filter(at -> !BackupCatalog.isReadOnly(state))
        .map(at ->
            plan.getEnabled()
                ? BackupTargets.next(settings, BackupTargets.next(settings, at)).plus(RUN_MARGIN)
                : at.plus(AGE_MAX));
  }

  public static Decision<RecordBackupResponse> record() {
    return (draft, context) ->
        Verdict.accept(
            draft.cluster().stream()
                .<Change>map(cluster -> withBackup(cluster, context.now()))
                .toList(),
            snapshot -> RecordBackupResponse.getDefaultInstance());
  }

  private static Change withBackup(Cluster cluster, Instant at) {
    return new Change.PutCluster(
        cluster.withObject(
            cluster.object().toBuilder().setLastBackupAt(Durations.toWire(at)).build()));
  }

  static void check(Snapshot state, Instant now, ProblemList problems) {
    of(state)
        .filter(at -> BackupDates.isFuture(at, now) && BackupControl.due(state).isPresent())
        .ifPresent(at ->
            problems.add(
                ProblemKind.BACKUP_OLD,
                "",
                "the last backup of the swarm has the future date %s, so its age is unknown"
                    .formatted(at.truncatedTo(ChronoUnit.SECONDS)),
                "correct the managers' clocks, and run 'swarm backup run'"));
    of(state)
        .filter(at -> overdueAt(state).filter(now::isAfter).isPresent())
        .map(at -> Duration.between(at, now))
        .map(age ->
            problems.add(
                ProblemKind.BACKUP_OLD,
                "",
                "the last backup of the swarm is " + DurationAndSizeFormatter.time(age) + " old",
                BackupCatalog.plan(state).getEnabled()
                    ? "check 'swarm backup ls', and run 'swarm backup run'"
                    : "to take a new one, run 'swarm backup --to DIRECTORY --key-file FILE'; if"
                        + " backups are scheduled, check their job"))
        .filter(_ -> BackupCatalog.plan(state).getEnabled())
        .ifPresent(finding -> finding.offer(RemedyAction.Kind.RUN_BACKUP, ""));
  }
}
