package dev.swarm.core.operation.backup;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.operation.backup.SavedStateChooser.Listed;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.StoredBackup;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a clean-up from deleting the snapshots that another history lists. Such a backup leaves
 * this swarm's catalog as usual, so that the histories do not wait for each other. The leader reads
 * each state that {@link #next} names, and then records {@link #expire}.
 */
public final class OtherHistories {
  /**
   * How many saved states are read at most. The limit is needed because a node can add any number
   * of snapshots to the repository.
   */
  private static final int READS_MAX = 20;

  private final SavedCatalog own;
  private final Map<String, Boolean> listed;
  private final SavedHistories histories;
  private int reads;

  /**
   * Starts the search from a state whose backup is recorded.
   *
   * @param listed as in {@link dev.swarm.v1.BackupJobStatus}, like {@code states}
   */
  public OtherHistories(
      Snapshot state, Map<String, Boolean> listed, List<StoredBackup> states, Instant now) {
    this.listed = listed;
    own = new SavedCatalog(state);
    List<Listed> untagged =
        states.stream()
            .filter(saved -> !listed.getOrDefault(saved.getState().getId(), false))
            .map(saved -> new Listed(saved.getState(), BackupDates.of(saved)))
            .toList();
    histories = new SavedHistories(untagged, Instant.MAX, now);
    histories.add(own);
  }

  /** Whether the repository has snapshots that this swarm does not know. */
  public static boolean mayExist(Snapshot state, Map<String, Boolean> listed) {
    Set<String> known = new SavedCatalog(state).knownSnapshots().collect(Collectors.toSet());
    return listed.entrySet().stream()
        .anyMatch(snapshot -> !snapshot.getValue() && !known.contains(snapshot.getKey()));
  }

  public Optional<Listed> next() {
    return reads < READS_MAX ? histories.next() : Optional.empty();
  }

  /** Adds what the leader has read from a snapshot; empty if the snapshot is unreadable. */
  public void add(Listed snapshot, Optional<Snapshot> state) {
    reads++;
    Optional<StoredBackup> backup = state.flatMap(BackupCatalog::latest);
    if (backup.isEmpty()) {
      histories.addUnreadable(snapshot);
      return;
    }
    Change located = BackupCatalog.put(backup.get().toBuilder().setState(snapshot.snapshot()));
    histories.add(new SavedCatalog(BackupCatalog.after(state.orElseThrow(), List.of(located))));
  }

  /** Like {@link BackupSteps#expire}, but spares the snapshots of the other histories. */
  public Decision<Snapshot> expire(BackupSteps steps) {
    return (draft, context) -> {
      Verdict<Snapshot> verdict = steps.expire(listed).decide(draft, context);
      if (!(verdict instanceof Verdict.Accepted<Snapshot> accepted)) {
        return verdict;
      }
      Snapshot expired = BackupCatalog.after(draft, accepted.changes());
      List<Change> spared =
          List.of(spare(expired), warn(steps.current(expired).orElseThrow().toBuilder()));
      return Verdict.accept(BackupSteps.concat(accepted.changes(), spared), accepted.reply());
    };
  }

  private List<SavedCatalog> others() {
    return histories.heads().stream().filter(head -> !head.equals(own)).toList();
  }

  /**
   * Takes the snapshots that another history still needs off the list of expired ones. Below
   * feature level 12, they are not recorded as shared: this swarm forgets them, and leaves them to
   * the other history.
   */
  private Change spare(Snapshot expired) {
    BackupPlan.Builder plan = BackupCatalog.plan(expired).toBuilder();
    Set<String> unused = new TreeSet<>(plan.getExpiredSnapshotsList());
    plan.getSharedSnapshotsList().stream().filter(listed::containsKey).forEach(unused::add);
    Set<String> needed =
        Stream.concat(others().stream().flatMap(head -> head.backups().stream()), mayBeListed())
            .flatMap(BackupRetention::snapshots)
            .collect(Collectors.toCollection(TreeSet::new));
    Set<String> heads = new TreeSet<>();
    others().forEach(head -> heads.add(head.last().getId()));
    if (histories.unknown().findAny().isPresent()) {
      needed.addAll(plan.getSharedSnapshotsList());
      heads.addAll(heads.isEmpty() ? plan.getOtherHistoriesList() : List.of());
    }
    needed.retainAll(unused);
    unused.removeAll(needed);
    plan.clearExpiredSnapshots().addAllExpiredSnapshots(unused);
    if (expired.has(ClusterFeature.DATA_SAFETY)) {
      plan.clearSharedSnapshots().addAllSharedSnapshots(needed);
      plan.clearOtherHistories().addAllOtherHistories(heads);
    }
    return BackupCatalog.put(plan);
  }

  /**
   * Returns this swarm's backups that are not newer than the oldest unread state. That state,
   * written for example by a copy of the swarm with a newer version, may list any of them.
   */
  private Stream<StoredBackup> mayBeListed() {
    return histories.unknown().map(Listed::date).min(Comparator.naturalOrder()).stream()
        .flatMap(oldest ->
            own.backups().stream().filter(backup -> !BackupDates.of(backup).isAfter(oldest)));
  }

  private Change warn(BackupOperation.Builder operation) {
    for (SavedCatalog head : others()) {
      BackupSteps.note(
          operation,
          "Warning: the repository has another history, %s, whose last backup is of %s. A manager's disk was copied or rolled back. That history's backups stay, and a restore of the swarm needs --history. To end that, enable backups in a new repository."
              .formatted(head.last().getState().getId(), BackupDates.of(head.last())));
    }
    return BackupCatalog.put(operation);
  }
}
