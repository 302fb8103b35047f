package dev.swarm.core.backup;

import dev.swarm.core.port.Reason;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.StoredBackup;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the saved state that a restore of the swarm starts from.
 *
 * <p>Each state lists the backups before it, so the last backup is the one that no other state
 * lists, whatever their dates are. Usually the state with the latest date lists all others, and no
 * other is read. Dates decide only between states that know nothing of each other, such as those of
 * a manager before and after its disk was rolled back. Their Raft indexes would not.
 */
public final class SavedStateChooser {
  /** With a wrong key or an unreachable store, all states are unreadable. */
  private static final int FAILURES_MAX = 3;

  /** A snapshot of the state, with the date that the repository has for it. */
  public record Listed(ResticSnapshot snapshot, Instant date) {}

  /** Reads a snapshot, and prepares its state with {@link SwarmRecovery#opened}. */
  public interface Reader {
    Snapshot read(ResticSnapshot snapshot) throws IOException;
  }

  private record Unreadable(Listed listed, IOException cause) {}

  private final List<Listed> latestDateFirst;
  private final Reader reader;
  private final Instant at;

  /** The states that no other state follows. */
  private final List<Snapshot> heads = new ArrayList<>();

  /** The IDs of the snapshots that the states list. */
  private final Set<String> known = new HashSet<>();

  private final List<Unreadable> unreadable = new ArrayList<>();

  private SavedStateChooser(List<Listed> listed, Reader reader, Instant at) {
    latestDateFirst =
        listed.stream().sorted(Comparator.comparing(Listed::date).reversed()).toList();
    this.reader = reader;
    this.at = at;
  }

  /** Returns the state of the last backup up to {@code at}. */
  public static Snapshot choose(List<Listed> listed, Reader reader, Instant at, Instant now)
      throws IOException {
    return new SavedStateChooser(listed, reader, at).choose(now);
  }

  private Snapshot choose(Instant now) throws IOException {
    for (Listed listed : latestDateFirst) {
      if (!known.contains(listed.snapshot().getId()) && failuresLike(listed) < FAILURES_MAX) {
        explore(listed);
      }
    }
    Optional<StoredBackup> chosen =
        heads.stream()
            .flatMap(head -> lastIn(head).stream())
            .max(Comparator.comparing(BackupDates::of));
    for (Unreadable other : unreadable) {
      if (mayBeLater(other.listed(), chosen, now)) {
        throw unusable(other.listed().snapshot(), other.listed().date(), other.cause());
      }
    }
    return stateOf(
        chosen.orElseThrow(
            () -> new IOException("the repository has no such backup of this swarm")));
  }

  /** The failures after {@link #at} count separately, because that time is the way around them. */
  private long failuresLike(Listed listed) {
    return unreadable.stream()
        .filter(other -> isWanted(other.listed()) == isWanted(listed))
        .count();
  }

  private boolean isWanted(Listed listed) {
    return !listed.date().isAfter(at);
  }

  private void explore(Listed listed) {
    Snapshot state;
    try {
      state = reader.read(listed.snapshot());
    } catch (IOException e) {
      unreadable.add(new Unreadable(listed, e));
      return;
    }
    BackupCatalog.stored(state).forEach(backup -> known.add(backup.getState().getId()));
    known.addAll(BackupCatalog.plan(state).getExpiredSnapshotsList());
    heads.removeIf(head -> follows(state, head));
    if (heads.stream().noneMatch(head -> follows(head, state))) {
      heads.add(state);
    }
  }

  /** A run that failed after it had saved its state is not in the catalog, but is an operation. */
  private static boolean follows(Snapshot later, Snapshot earlier) {
    StoredBackup backup = BackupCatalog.latest(earlier).orElseThrow();
    if (SwarmRecovery.isSameBackup(later, earlier)) {
      return later.index() >= earlier.index();
    }
    return BackupCatalog.operation(later, backup.getId()).isPresent()
        || BackupCatalog.stored(later).stream().anyMatch(one -> one.getId().equals(backup.getId()))
        || BackupCatalog.plan(later).getExpiredSnapshotsList().contains(backup.getState().getId());
  }

  private Optional<StoredBackup> lastIn(Snapshot head) {
    return BackupDates.eligible(BackupCatalog.backups(head), at.getEpochSecond()).stream()
        .filter(backup -> !BackupDates.of(backup).isAfter(at) && find(backup).isPresent())
        .findFirst();
  }

  private Optional<Listed> find(StoredBackup backup) {
    return latestDateFirst.stream()
        .filter(listed -> listed.snapshot().getId().equals(backup.getState().getId()))
        .findFirst();
  }

  private boolean mayBeLater(Listed other, Optional<StoredBackup> chosen, Instant now) {
    if (!isWanted(other) || known.contains(other.snapshot().getId())) {
      return false;
    }
    return chosen
        .map(BackupDates::of)
        .map(
            date ->
                !other.date().isBefore(date)
                    || (!date.equals(at) && BackupDates.isFuture(date, now)))
        .orElse(true);
  }

  private Snapshot stateOf(StoredBackup backup) throws IOException {
    for (Snapshot head : heads) {
      if (BackupCatalog.latest(head).orElseThrow().equals(backup)) {
        return head;
      }
    }
    ResticSnapshot snapshot = find(backup).orElseThrow().snapshot();
    Snapshot state;
    try {
      state = reader.read(snapshot);
    } catch (IOException e) {
      throw unusable(snapshot, BackupDates.of(backup), e);
    }
    // The swarm may have corrected a date that was far ahead, after it had saved this state.
    StoredBackup own = BackupCatalog.latest(state).orElseThrow();
    return BackupCatalog.after(
        state, List.of(BackupCatalog.put(own.toBuilder().setTakenAt(backup.getTakenAt()))));
  }

  private static IOException unusable(ResticSnapshot snapshot, Instant date, IOException cause) {
    return new IOException(
        "snapshot %s of %s is unusable (%s); choose an earlier backup with --at"
            .formatted(snapshot.getId(), date, Reason.of(cause)),
        cause);
  }
}
