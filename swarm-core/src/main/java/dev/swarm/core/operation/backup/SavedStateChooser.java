package dev.swarm.core.operation.backup;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.StoredBackup;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the saved state that a restore of the swarm starts from: a history's last backup,
 * whatever the dates are. Neither dates nor Raft indexes tell a swarm from a copy of its manager,
 * so only the operator chooses between histories.
 */
public final class SavedStateChooser {
  /** The encrypted state, in a snapshot of the state. */
  public static final String STATE_FILE = "state";

  /** A snapshot of the state, with the date that the repository has for it. */
  public record Listed(ResticSnapshot snapshot, Instant date) {}

  /** Reads a snapshot, and prepares its state with {@link SwarmRecovery#opened}. */
  public interface Reader {
    Snapshot read(ResticSnapshot snapshot) throws IOException;
  }

  private record Unreadable(Listed listed, IOException cause) {}

  private final SavedHistories histories;
  private final Reader reader;
  private final Instant at;
  private final Instant now;
  private final List<Unreadable> unreadable = new ArrayList<>();

  /** The state that was read first, which is usually the chosen one. */
  private Optional<Snapshot> first = Optional.empty();

  private SavedStateChooser(List<Listed> listed, Reader reader, Instant at, Instant now) {
    histories = new SavedHistories(listed, at, now);
    this.reader = reader;
    this.at = at;
    this.now = now;
  }

  /**
   * Returns the state of the last backup up to {@code at}.
   *
   * @param history as in {@link dev.swarm.v1.RecoveryKeys}; may be empty if there is only one
   */
  public static Snapshot choose(
      List<Listed> listed, Reader reader, String history, Instant at, Instant now)
      throws IOException {
    return new SavedStateChooser(listed, reader, at, now).choose(history);
  }

  private Snapshot choose(String history) throws IOException {
    for (Optional<Listed> next = histories.next(); next.isPresent(); next = histories.next()) {
      explore(next.get());
    }
    Optional<StoredBackup> chosen =
        statesOf(history).stream()
            .flatMap(state -> lastIn(state).stream())
            .max(Comparator.comparingLong(StoredBackup::getIndex));
    for (Unreadable other : unreadable) {
      if (mayBeLater(other.listed(), chosen)) {
        throw unusable(other.listed().snapshot(), other.listed().date(), other.cause());
      }
    }
    return stateOf(
        chosen.orElseThrow(
            () -> new IOException("the repository has no such backup of this swarm")));
  }

  private void explore(Listed listed) {
    try {
      Snapshot state = reader.read(listed.snapshot());
      histories.add(new SavedCatalog(state));
      if (first.isEmpty()) {
        first = Optional.of(state);
      }
    } catch (IOException e) {
      histories.addUnreadable(listed);
      unreadable.add(new Unreadable(listed, e));
    }
  }

  /** Returns the states that list a history's backups, starting with its last state. */
  private List<SavedCatalog> statesOf(String history) throws IOException {
    List<SavedCatalog> heads = histories.heads();
    if (heads.isEmpty()) {
      return List.of();
    }
    List<SavedCatalog> named =
        heads.stream().filter(head -> history.isEmpty() || lists(head, history)).toList();
    if (named.size() != 1) {
      throw new IOException(describeChoice(heads, history));
    }
    SavedCatalog head = named.getFirst();
    return Stream.concat(Stream.of(head), histories.forgottenBy(head)).toList();
  }

  /**
   * Whether any backup of the history has this state snapshot. Older backups count, so that a
   * history keeps its name while it gets further backups.
   */
  private static boolean lists(SavedCatalog head, String snapshot) {
    return head.backups().stream().anyMatch(backup -> backup.getState().getId().equals(snapshot));
  }

  private static String describeChoice(List<SavedCatalog> heads, String history) {
    String all = heads.stream().map(SavedStateChooser::describe).collect(Collectors.joining(", "));
    if (!history.isEmpty()) {
      return "the repository has no such history; choose one of these: " + all;
    }
    return "the repository has %d histories, because a manager's disk was copied or rolled back: %s; choose one with --history ID or the recovery file's field 'history', and list its backups with 'swarm backup ls --from FILE --history ID'"
        .formatted(heads.size(), all);
  }

  private static String describe(SavedCatalog head) {
    return "%s (last backup %s, %s)"
        .formatted(
            head.last().getState().getId(),
            BackupDates.of(head.last()),
            DurationAndSizeFormatter.bytes(BackupReport.summary(head.last()).getSizeBytes()));
  }

  private Optional<StoredBackup> lastIn(SavedCatalog state) {
    return BackupDates.eligible(state.backups(), at.getEpochSecond()).stream()
        .filter(backup -> !BackupDates.of(backup).isAfter(at) && histories.find(backup).isPresent())
        .findFirst();
  }

  private boolean mayBeLater(Listed other, Optional<StoredBackup> chosen) {
    if (other.date().isAfter(at) || histories.unknown().noneMatch(other::equals)) {
      return false;
    }
    return chosen
        .map(BackupDates::of)
        .map(date ->
            !other.date().isBefore(date) || (!date.equals(at) && BackupDates.isFuture(date, now)))
        .orElse(true);
  }

  private Snapshot stateOf(StoredBackup backup) throws IOException {
    if (first.flatMap(BackupCatalog::latest).filter(backup::equals).isPresent()) {
      return first.orElseThrow();
    }
    ResticSnapshot snapshot = histories.find(backup).orElseThrow().snapshot();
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
