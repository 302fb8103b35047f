package dev.swarm.core.operation.backup;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.StoredBackup;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The backup records of one saved cluster state. It holds no other part of that state. */
final class SavedCatalog {
  private final long index;
  private final Instant at;
  private final BackupPlan plan;
  private final StoredBackup last;
  private final List<StoredBackup> backups;

  /** The operations, and the backups in all repositories. */
  private final List<BackupObject> records;

  SavedCatalog(Snapshot state) {
    index = state.index();
    at = state.at();
    plan = BackupCatalog.plan(state);
    last = BackupCatalog.latest(state).orElseThrow();
    backups = BackupCatalog.backups(state);
    records =
        state.table(StoredKinds.BACKUPS).stream()
            .filter(object -> object.data().hasBackup() || object.data().hasOperation())
            .toList();
  }

  long index() {
    return index;
  }

  /** Returns the backup that has saved the state. */
  StoredBackup last() {
    return last;
  }

  /** Returns the backups in the state's repository, newest first. */
  List<StoredBackup> backups() {
    return backups;
  }

  /** Returns the IDs of the snapshots that the swarm has recorded, and has not deleted yet. */
  Stream<String> knownSnapshots() {
    return Stream.concat(stored().flatMap(BackupRetention::snapshots), expiredSnapshots());
  }

  private Stream<String> expiredSnapshots() {
    return Stream.concat(
        plan.getExpiredSnapshotsList().stream(), plan.getSharedSnapshotsList().stream());
  }

  private Stream<StoredBackup> stored() {
    return records.stream()
        .filter(object -> object.data().hasBackup())
        .map(object -> object.data().getBackup());
  }

  private boolean hasBackup(String id) {
    return stored().anyMatch(backup -> backup.getId().equals(id));
  }

  /**
   * Whether this state continues {@code earlier}, because it has a record of the run that saved
   * {@code earlier}. A run that failed after saving its state is recorded not as a backup, but as
   * an operation and a tag. One run can save two states if a new leader repeats it, and the later
   * of them then follows the other.
   */
  boolean follows(SavedCatalog earlier) {
    String run = earlier.last.getId();
    String snapshot = earlier.last.getState().getId();
    if (run.equals(last.getId())) {
      return index == earlier.index
          ? last.getState().getId().compareTo(snapshot) > 0
          : index > earlier.index;
    }
    return hasBackup(run)
        || plan.getOperationIdsList().contains(run)
        || plan.getEarlierSeriesList().contains(run)
        || expiredSnapshots().anyMatch(snapshot::equals);
  }

  /**
   * Whether this state proves that it does not continue {@code other}. Call this only if {@link
   * #follows} is false, which alone proves nothing, because records expire.
   */
  boolean excludes(SavedCatalog other, Instant now) {
    return index <= other.index
        || plan.getOtherHistoriesList().stream().anyMatch(other::hasBackup)
        || records.stream().anyMatch(object -> contradicts(object, other, now));
  }

  /**
   * Whether this record could not exist in a state that continues {@code other}. Operations expire
   * oldest first, so such a state could not have an operation from before {@code other} and lack
   * the run that saved {@code other}. Nor could it have an earlier backup that {@code other} lacks.
   */
  private static boolean contradicts(BackupObject object, SavedCatalog other, Instant now) {
    boolean hasEarlierTime =
        object.meta().createdAt().isBefore(other.at) && !BackupDates.isFuture(other.at, now);
    if (object.data().hasOperation()) {
      return hasEarlierTime || object.meta().version() < other.index;
    }
    StoredBackup backup = object.data().getBackup();
    return (hasEarlierTime || backup.getIndex() < other.index) && !other.hasBackup(backup.getId());
  }
}
