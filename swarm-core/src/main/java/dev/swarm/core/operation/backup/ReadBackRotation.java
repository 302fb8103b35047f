package dev.swarm.core.operation.backup;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupSummary;
import dev.swarm.v1.StoredBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Chooses the data that a backup reads back, so that none stays unread for over 30 days.
 *
 * <p>restic's part "n/t" has the pack files whose ID's first byte is n - 1 modulo t. The plan
 * stores when each of the 28 smallest parts, the buckets, was last read. If t divides 28, a part
 * consists of whole buckets, so those times stay valid when the repository's size or the schedule
 * changes t.
 */
final class ReadBackRotation {
  /** Four weeks suit nightly and weekly schedules, and leave room for a missed night. */
  private static final int BUCKETS = 28;

  private static final List<Integer> PART_COUNTS = List.of(1, 2, 4, 7, 14, BUCKETS);
  private static final long PART_BYTES_MIN = 32L << 20;
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration MONTH = Duration.ofDays(30);

  /** Daylight saving time can put this many nightly backups into 30 days. */
  private static final int NIGHTS_MAX = 31;

  private final Snapshot state;
  private final BackupPlan plan;
  private final boolean verifyAll;

  /** Stands for the present, so that every leader makes the same choice. */
  private final Instant started;

  private final Instant nextBackup;
  private final List<Instant> readAt;

  /** One of {@code count} parts; {@code index} starts at 0. */
  private record Part(int index, int count) {
    static final Part ALL = new Part(0, 1);

    static Part containing(int bucket, int count) {
      return new Part(bucket % count, count);
    }

    IntStream buckets() {
      return IntStream.range(0, BUCKETS).filter(bucket -> bucket % count == index);
    }
  }

  ReadBackRotation(Snapshot state, BackupOperation operation) {
    this.state = state;
    plan = BackupCatalog.plan(state);
    verifyAll = operation.getWork().getRun().getVerifyAll();
    started = Durations.toJava(operation.getStartedAt());
    nextBackup = BackupTargets.next(plan.getTarget().getSettings(), started);
    readAt = readTimes(plan, started);
  }

  private static List<Instant> readTimes(BackupPlan plan, Instant now) {
    if (plan.getVerifiedAtCount() != BUCKETS) {
      return Collections.nCopies(BUCKETS, now.minus(DAY));
    }
    // A time in the future is from a wrong clock, and proves nothing.
    return plan.getVerifiedAtList().stream()
        .map(Durations::toJava)
        .map(time -> time.isAfter(now) ? Instant.EPOCH : time)
        .toList();
  }

  /** Starts the first month of a new repository. */
  static void begin(BackupPlan.Builder plan, Instant at) {
    store(Collections.nCopies(BUCKETS, at), plan);
  }

  /** Returns the next part, such as "2/7", or an empty string if no data is due. */
  String part() {
    return choose().map(part -> (part.index() + 1) + "/" + part.count()).orElse("");
  }

  /** Records that {@link #part} is intact, and returns whether this backup must read another. */
  boolean recordIntact(BackupPlan.Builder updated) {
    updated.setVerifications(plan.getVerifications() + 1);
    List<Instant> times = new ArrayList<>(readAt);
    choose().ifPresent(part -> part.buckets().forEach(bucket -> times.set(bucket, started)));
    store(times, updated);
    return times.stream().anyMatch(this::cannotWait);
  }

  private static void store(List<Instant> times, BackupPlan.Builder plan) {
    plan.clearVerifiedAt();
    times.forEach(time -> plan.addVerifiedAt(Durations.toWire(time)));
  }

  private Optional<Part> choose() {
    int backups = backupsPerMonth();
    int count = partCount(backups);
    // Only all data can disprove damage.
    if (verifyAll || count == 1 || !plan.getDamage().isEmpty()) {
      return Optional.of(Part.ALL);
    }
    int oldest = oldestBucket();
    if (cannotWait(readAt.get(oldest))) {
      return Optional.of(largestOverduePart(oldest, count));
    }
    // An hourly schedule reads no more than a nightly one.
    Instant nextPartDue = Collections.max(readAt).plus(DAY);
    if (backups > NIGHTS_MAX && !nextBackup.isAfter(nextPartDue)) {
      return Optional.empty();
    }
    return Optional.of(Part.containing(oldest, count));
  }

  /** Whether data that was read at this time would be overdue at the next scheduled backup. */
  private boolean cannotWait(Instant read) {
    return read.isBefore(started) && read.plus(MONTH).isBefore(nextBackup);
  }

  /** Buckets with equal times take turns. */
  private int oldestBucket() {
    Instant oldest = Collections.min(readAt);
    int bucket = Math.floorMod(plan.getVerifications(), BUCKETS);
    while (!readAt.get(bucket).equals(oldest)) {
      bucket = (bucket + 1) % BUCKETS;
    }
    return bucket;
  }

  /**
   * Returns a larger part than usual if all its buckets are overdue. Catching up in large parts is
   * cheaper, because restic checks the repository's whole structure with each part.
   */
  private Part largestOverduePart(int bucket, int usualCount) {
    for (int count : PART_COUNTS) {
      Part part = Part.containing(bucket, count);
      if (count < usualCount && part.buckets().mapToObj(readAt::get).allMatch(this::cannotWait)) {
        return part;
      }
    }
    return Part.containing(bucket, usualCount);
  }

  private int partCount(int backupsPerMonth) {
    long limit = Math.min(backupsPerMonth, repositoryBytes() / PART_BYTES_MIN);
    return PART_COUNTS.reversed().stream().filter(count -> count <= limit).findFirst().orElse(1);
  }

  /** Stops counting when there are more backups than nights. */
  private int backupsPerMonth() {
    Instant end = started.plus(MONTH);
    Instant next = nextBackup;
    int count = 0;
    while (count <= NIGHTS_MAX && !next.isAfter(end)) {
      next = BackupTargets.next(plan.getTarget().getSettings(), next);
      count++;
    }
    return count;
  }

  /** An estimate. The last backup may be much smaller than the older ones, or than their sum. */
  private long repositoryBytes() {
    long largest = 0;
    long uploaded = 0;
    for (StoredBackup backup : BackupCatalog.backups(state)) {
      BackupSummary summary = BackupReport.summary(backup);
      largest = Math.max(largest, summary.getSizeBytes());
      uploaded += summary.getAddedBytes();
    }
    return Math.max(largest, uploaded);
  }
}
