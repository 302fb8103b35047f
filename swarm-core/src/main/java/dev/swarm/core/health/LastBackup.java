package dev.swarm.core.health;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.RecordBackupResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Records when the swarm was last backed up, and reports a backup that is too old. */
public final class LastBackup {
  /** Allows weekly backups. */
  static final Duration AGE_MAX = Duration.ofDays(8);

  private LastBackup() {}

  static Optional<Instant> of(Snapshot state) {
    return state
        .cluster()
        .filter(cluster -> cluster.object().hasLastBackupAt())
        .map(cluster -> Durations.toJava(cluster.object().getLastBackupAt()));
  }

  public static Decision<RecordBackupResponse> record() {
    return (draft, context) ->
        Verdict.accept(
            draft.cluster().stream()
                .filter(cluster -> draft.featureLevel() >= FeatureLevel.ALERTS)
                .<Change>map(cluster -> withBackup(cluster, context.now()))
                .toList(),
            snapshot -> RecordBackupResponse.getDefaultInstance());
  }

  private static Change withBackup(Cluster cluster, Instant at) {
    return new Change.PutCluster(
        cluster.withObject(
            cluster.object().toBuilder().setLastBackupAt(Durations.toWire(at)).build()));
  }

  static void judge(Snapshot state, Instant now, ProblemList problems) {
    of(state)
        .map(at -> Duration.between(at, now))
        .filter(age -> age.compareTo(AGE_MAX) > 0)
        .ifPresent(
            age ->
                problems.add(
                    ProblemKind.BACKUP_OLD,
                    "",
                    "the last backup of the swarm is "
                        + DurationAndSizeFormatter.time(age)
                        + " old",
                    "to take a new one, run 'swarm backup'; if backups are scheduled, check their"
                        + " job"));
  }
}
