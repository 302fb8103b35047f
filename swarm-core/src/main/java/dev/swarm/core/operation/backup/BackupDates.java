package dev.swarm.core.operation.backup;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.StoredBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Interprets the dates of backups. A date comes from the leader's clock, which may have been wrong,
 * so only the order in which the swarm recorded its backups says which is the later one.
 */
public final class BackupDates {
  /** The clocks of two machines may differ by this much without being wrong. */
  private static final Duration TOLERANCE = Duration.ofMinutes(5);

  private BackupDates() {}

  public static boolean isFuture(Instant date, Instant now) {
    return Duration.between(now, date).compareTo(TOLERANCE) > 0;
  }

  static Instant of(StoredBackup backup) {
    return BackupChooser.time(backup.getTakenAt());
  }

  /**
   * Returns the backups among which {@code --at} chooses. If the time is exactly a backup's date,
   * the backups that were recorded after that one are left out. A backup with a wrong date can thus
   * still be selected.
   */
  static List<StoredBackup> eligible(List<StoredBackup> newestFirst, long atSeconds) {
    List<StoredBackup> fromNamed =
        newestFirst.stream().dropWhile(backup -> !hasDate(backup, atSeconds)).toList();
    return fromNamed.isEmpty() ? newestFirst : fromNamed;
  }

  static boolean hasDate(StoredBackup backup, long seconds) {
    return backup.getTakenAt().getSeconds() == seconds
        || backup.getVolumesList().stream()
            .filter(volume -> volume.hasSnapshot() && volume.getError().isEmpty())
            .anyMatch(volume -> volume.getTakenAt().getSeconds() == seconds);
  }

  /** Returns the warnings about the dates of a saved state's backups. */
  static List<String> warnings(Snapshot saved, StoredBackup restored, Instant now) {
    List<String> warnings = new ArrayList<>();
    if (isFuture(of(restored), now)) {
      warnings.add(
          "Warning: that date is in the future. This machine's clock is behind, or the swarm's"
              + " clock was ahead during the backup.");
    }
    BackupCatalog.stored(saved).stream()
        .filter(earlier -> earlier.hasState() && isFuture(of(earlier), of(restored)))
        .findFirst()
        .map(earlier ->
            "Warning: the backup of %s was taken before this one, so a clock was wrong. To use that backup, name its date with --at."
                .formatted(of(earlier)))
        .ifPresent(warnings::add);
    return warnings;
  }

  /**
   * Gives a decision the time of the leader's clock, if the time of the Raft entries is far ahead
   * of it. That time never goes back, so after a clock was wrong, it would make a backup with a
   * future date look new.
   */
  public static <R> Decision<R> byClock(Instant clock, Decision<R> decision) {
    return (draft, context) ->
        decision.decide(
            draft,
            isFuture(context.now(), clock)
                ? new Decision.Context(clock, context.index(), context.ids())
                : context);
  }

  /** Whether the schedule continues from a future date, and so would skip all runs until then. */
  public static boolean isScheduleAhead(Snapshot state, Instant clock) {
    return BackupControl.due(state).isPresent()
        && isFuture(Durations.toJava(BackupCatalog.plan(state).getAttemptedAt()), clock);
  }

  /** Resets the time of the last attempt to the leader's clock, if {@link #isScheduleAhead}. */
  public static Decision<Boolean> rewindSchedule(Instant clock) {
    return (draft, context) -> {
      if (!isScheduleAhead(draft, clock)) {
        return Verdict.reject(Rejection.stale());
      }
      BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder();
      return Verdict.accept(
          List.of(BackupCatalog.put(plan.setAttemptedAt(Durations.toWire(clock)))), after -> true);
    };
  }
}
