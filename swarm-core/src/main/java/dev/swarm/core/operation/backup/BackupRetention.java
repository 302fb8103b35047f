package dev.swarm.core.operation.backup;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupPlanOrBuilder;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.StoredBackupOrBuilder;
import dev.swarm.v1.VolumeBackup;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decides which backups expire. An expired backup keeps each snapshot that is its volume's last
 * good one. The backup of an unfinished restore does not expire.
 *
 * @param listed the repository's snapshots of this swarm, and whether each has its present tag
 */
record BackupRetention(Snapshot state, Map<String, Boolean> listed) {
  /** A backup that is taken just after a mistake must not displace that day's earlier ones. */
  private static final Duration RECENT = Duration.ofDays(1);

  private static final int RECENT_MAX = 24;

  /** Keeps a clean-up within a Raft entry. Later clean-ups rewrite the remaining backups. */
  private static final int REWRITTEN_BYTES_MAX = 1 << 20;

  /** Counts the snapshots of some backups that the listing lacks. */
  long missing(List<StoredBackup> backups) {
    return backups.stream()
        .flatMap(BackupRetention::snapshots)
        .filter(id -> !listed.containsKey(id))
        .distinct()
        .count();
  }

  List<Change> apply() {
    BackupPlan.Builder plan = BackupCatalog.plan(state).toBuilder();
    List<StoredBackup> stored = BackupCatalog.stored(state);
    long missing = missing(BackupCatalog.backups(state));
    List<StoredBackup> present = stored.stream().map(this::withoutMissing).toList();
    Set<String> kept =
        new HashSet<>(kept(present.stream().filter(StoredBackup::hasState).toList(), plan));
    kept.addAll(RepeatedRestores.backups(state));
    Map<String, List<VolumeBackup>> newer = new HashMap<>();
    Set<String> unused = new TreeSet<>(plan.getExpiredSnapshotsList());
    listed.forEach((id, own) -> {
      if (own) {
        unused.add(id);
      }
    });
    stored.stream().flatMap(BackupRetention::snapshots).forEach(unused::add);
    List<Change> changes = new ArrayList<>();
    List<StoredBackup> remaining = new ArrayList<>(stored);
    long rewrittenBytes = 0;
    for (int i = 0; i < stored.size(); i++) {
      StoredBackup.Builder backup = present.get(i).toBuilder();
      if (missing == 0 && !kept.contains(backup.getId())) {
        List<VolumeBackup> last =
            backup.getVolumesList().stream()
                .filter(
                    volume -> !isForgotten(backup, volume, plan) && isLastGood(volume, newer, plan))
                .toList();
        backup.clearState().clearVolumes().addAllVolumes(last);
      }
      int bytes = backup.build().equals(stored.get(i)) ? 0 : backup.build().getSerializedSize();
      if (rewrittenBytes > 0 && rewrittenBytes + bytes > REWRITTEN_BYTES_MAX) {
        backup.clear().mergeFrom(stored.get(i));
      } else {
        rewrittenBytes += bytes;
      }
      backup.getVolumesList().stream()
          .filter(VolumeBackup::hasSnapshot)
          .forEach(volume ->
              newer.computeIfAbsent(volume.getName(), name -> new ArrayList<>()).add(volume));
      snapshots(backup.build()).forEach(unused::remove);
      if (!backup.hasState() && backup.getVolumesCount() == 0) {
        changes.add(BackupCatalog.remove(stored.get(i)));
        remaining.remove(stored.get(i));
      } else if (!backup.build().equals(stored.get(i))) {
        changes.add(BackupCatalog.put(backup));
      }
    }
    BackupHistory.retainRepositoriesOf(remaining, plan);
    if (missing > 0) {
      plan.setDamage("%d of its snapshots were deleted".formatted(missing));
      BackupSeries.forgetAll(plan);
    }
    BackupSeries.cleanedUp(state, plan);
    unused.retainAll(listed.keySet());
    changes.add(BackupCatalog.put(plan.clearExpiredSnapshots().addAllExpiredSnapshots(unused)));
    return changes;
  }

  private static boolean isForgotten(
      StoredBackupOrBuilder backup, VolumeBackup volume, BackupPlanOrBuilder plan) {
    return backup.getIndex() <= plan.getForgottenVolumesOrDefault(volume.getName(), 0);
  }

  private static boolean isLastGood(
      VolumeBackup volume, Map<String, List<VolumeBackup>> newer, BackupPlanOrBuilder plan) {
    return volume.hasSnapshot()
        && newer.getOrDefault(volume.getName(), List.of()).stream()
            .filter(other -> BackupCatalog.isSameCopy(other, volume))
            .allMatch(other -> lacksData(other, plan) && !lacksData(volume, plan));
  }

  private static boolean lacksData(VolumeBackup volume, BackupPlanOrBuilder plan) {
    return volume.getLacksEarlierData() || BackupCatalog.isRejected(plan, volume);
  }

  static Stream<String> snapshots(StoredBackup backup) {
    return Stream.concat(
            Stream.of(backup.getState()),
            backup.getVolumesList().stream().map(VolumeBackup::getSnapshot))
        .map(ResticSnapshot::getId)
        .filter(id -> !id.isEmpty());
  }

  StoredBackup withoutMissing(StoredBackup backup) {
    return BackupHistory.earlierRepository(state, backup).isEmpty() ? onlyListed(backup) : backup;
  }

  StoredBackup onlyListed(StoredBackup backup) {
    StoredBackup.Builder present = backup.toBuilder();
    if (!listed.containsKey(backup.getState().getId())) {
      present.clearState();
    }
    for (VolumeBackup.Builder volume : present.getVolumesBuilderList()) {
      if (volume.hasSnapshot() && !listed.containsKey(volume.getSnapshot().getId())) {
        volume
            .clearSnapshot()
            .clearTakenAt()
            .setError("its snapshot is no longer in the repository");
      }
    }
    return present.build();
  }

  /**
   * Returns the IDs of the backups to keep. The rules run once with and once without the backups
   * that are dated in the future, so that such a backup expires normally but displaces no other.
   */
  private static Set<String> kept(List<StoredBackup> newestFirst, BackupPlanOrBuilder plan) {
    if (newestFirst.isEmpty()) {
      return Set.of();
    }
    Instant now = Durations.toJava(newestFirst.getFirst().getTakenAt());
    List<StoredBackup> plausible =
        newestFirst.stream()
            .filter(backup -> !BackupDates.isFuture(BackupDates.of(backup), now))
            .toList();
    BackupSettings settings = plan.getTarget().getSettings();
    Set<String> kept = new HashSet<>();
    for (List<StoredBackup> backups : List.of(newestFirst, plausible)) {
      kept.addAll(kept(backups, settings, now));
      goodBackupsOfEmptiedVolumes(backups, plan)
          .forEach(good -> kept.addAll(kept(good, settings, now)));
    }
    return kept;
  }

  /** A backup of an empty replacement must not take the place of one that has the volume's data. */
  private static Stream<List<StoredBackup>> goodBackupsOfEmptiedVolumes(
      List<StoredBackup> backups, BackupPlanOrBuilder plan) {
    return backups.stream()
        .flatMap(backup -> emptiedVolumes(backup, plan))
        .distinct()
        .map(name ->
            backups.stream()
                .filter(backup -> emptiedVolumes(backup, plan).noneMatch(name::equals))
                .toList());
  }

  private static Stream<String> emptiedVolumes(StoredBackup backup, BackupPlanOrBuilder plan) {
    return backup.getVolumesList().stream()
        .filter(volume -> lacksData(volume, plan) && !isForgotten(backup, volume, plan))
        .map(VolumeBackup::getName);
  }

  /**
   * Counts only the days, weeks and months that have a backup, so that none expires by age alone.
   */
  private static Set<String> kept(
      List<StoredBackup> newestFirst, BackupSettings settings, Instant now) {
    Set<String> kept = new HashSet<>();
    ZoneId zone = ZoneId.of(settings.getTimeZone());
    BiConsumer<Integer, UnaryOperator<LocalDate>> newestOfEach =
        (count, period) -> {
          Set<LocalDate> periods = new HashSet<>();
          newestFirst.stream()
              .filter(backup ->
                  periods.add(
                      period.apply(
                          LocalDate.ofInstant(Durations.toJava(backup.getTakenAt()), zone))))
              .limit(count)
              .forEach(backup -> kept.add(backup.getId()));
        };
    newestOfEach.accept(Math.max(1, settings.getKeepDaily()), day -> day);
    newestOfEach.accept(settings.getKeepWeekly(), day -> day.with(DayOfWeek.MONDAY));
    newestOfEach.accept(settings.getKeepMonthly(), day -> day.withDayOfMonth(1));
    newestFirst.stream()
        .limit(RECENT_MAX)
        .filter(backup -> Durations.toJava(backup.getTakenAt()).plus(RECENT).isAfter(now))
        .forEach(backup -> kept.add(backup.getId()));
    return kept;
  }
}
