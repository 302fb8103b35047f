package dev.swarm.core.operation.backup;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.StoredBackup;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** What a state knows of the backups before it. Holds no other part of the state. */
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
   * Whether this state has a record of the run that saved another. A run that failed after it had
   * saved its state is no backup, but an operation and a tag. A new leader saves a run's state
   * again.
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
   * Whether this state proves that it does not continue another, which it does not {@linkplain
   * #follows follow}. The mere lack of a record proves nothing, because records expire.
   */
  boolean excludes(SavedCatalog other, Instant now) {
    return index <= other.index
        || plan.getOtherHistoriesList().stream().anyMatch(other::hasBackup)
        || records.stream().anyMatch(object -> contradicts(object, other, now));
  }

  /**
   * The oldest operations leave first, so a successor with an operation from before {@code other}
   * would also have that state's own. And {@code other} would have each of its earlier backups.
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
