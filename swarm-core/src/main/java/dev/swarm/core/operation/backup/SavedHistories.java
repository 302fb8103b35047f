package dev.swarm.core.operation.backup;

import dev.swarm.core.operation.backup.SavedStateChooser.Listed;
import dev.swarm.v1.StoredBackup;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the histories in a repository. There are several if a manager's disk was copied or rolled
 * back. The caller reads each state that {@link #next} names.
 *
 * <p>Each state lists the backups before it. Usually the state with the latest date lists all
 * others, and no other is read. A state that none lists ends a history, unless it may be a
 * forgotten predecessor of another, such as the state of a run that failed long ago.
 */
final class SavedHistories {
  /**
   * After this many unreadable states, no more are tried. With a wrong key or an unreachable store,
   * all would fail.
   */
  private static final int FAILURES_MAX = 3;

  private final List<Listed> latestDateFirst;
  private final Instant at;
  private final Instant now;
  private final List<SavedCatalog> read = new ArrayList<>();
  private final List<Listed> unreadable = new ArrayList<>();

  /** The IDs of the snapshots that the states list. */
  private final Set<String> known = new HashSet<>();

  /**
   * Starts a search among the listed states. Unreadable states after {@code at} count separately
   * towards {@link #FAILURES_MAX}, so that the operator can skip them by naming an earlier time.
   */
  SavedHistories(List<Listed> listed, Instant at, Instant now) {
    latestDateFirst =
        listed.stream().sorted(Comparator.comparing(Listed::date).reversed()).toList();
    this.at = at;
    this.now = now;
  }

  /** Returns a state that must be read, and then passed to one of the {@code add} methods. */
  Optional<Listed> next() {
    return unknown()
        .filter(listed -> !unreadable.contains(listed) && failuresLike(listed) < FAILURES_MAX)
        .findFirst()
        .or(this::nextWitness);
  }

  void add(SavedCatalog state) {
    read.add(state);
    state.knownSnapshots().forEach(known::add);
  }

  void addUnreadable(Listed listed) {
    unreadable.add(listed);
  }

  /** Returns the states that have not been read, and that no other lists. */
  Stream<Listed> unknown() {
    return latestDateFirst.stream().filter(listed -> !known.contains(listed.snapshot().getId()));
  }

  private long failuresLike(Listed listed) {
    return unreadable.stream()
        .filter(other -> other.date().isAfter(at) == listed.date().isAfter(at))
        .count();
  }

  /**
   * Returns a state that may show whether a forgotten state belongs to a history: that history's
   * first backup after the forgotten state, which has the most records from that time.
   */
  private Optional<Listed> nextWitness() {
    return heads().stream()
        .flatMap(head -> forgottenBy(head).flatMap(earlier -> firstAfter(head, earlier).stream()))
        .filter(listed -> !unreadable.contains(listed) && !isRead(listed))
        .findFirst();
  }

  private Optional<Listed> firstAfter(SavedCatalog head, SavedCatalog earlier) {
    return head.backups().reversed().stream()
        .filter(backup -> backup.getIndex() > earlier.index())
        .flatMap(backup -> find(backup).stream())
        .findFirst();
  }

  private boolean isRead(Listed listed) {
    return read.stream()
        .anyMatch(state -> state.last().getState().getId().equals(listed.snapshot().getId()));
  }

  Optional<Listed> find(StoredBackup backup) {
    return latestDateFirst.stream()
        .filter(listed -> listed.snapshot().getId().equals(backup.getState().getId()))
        .findFirst();
  }

  /** Returns the last state of each history. */
  List<SavedCatalog> heads() {
    List<SavedCatalog> unfollowed = unfollowed().toList();
    return unfollowed.stream()
        .filter(state -> unfollowed.stream().noneMatch(later -> mayContinue(later, state)))
        .toList();
  }

  /** Returns the earlier states of a history that no state has a record of. */
  Stream<SavedCatalog> forgottenBy(SavedCatalog head) {
    return unfollowed().filter(state -> mayContinue(head, state));
  }

  private Stream<SavedCatalog> unfollowed() {
    return read.stream().filter(state -> read.stream().noneMatch(later -> later.follows(state)));
  }

  private boolean mayContinue(SavedCatalog later, SavedCatalog earlier) {
    return !later.excludes(earlier, now)
        && read.stream()
            .filter(between -> later.follows(between) && between.index() > earlier.index())
            .noneMatch(between -> between.excludes(earlier, now));
  }
}
