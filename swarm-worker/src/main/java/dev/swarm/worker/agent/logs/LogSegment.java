package dev.swarm.worker.agent.logs;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One file of the {@link LogArchive}, with consecutive lines of one task. Its name holds all that
 * the archive's index needs. Times are epoch nanoseconds, which keeps the index small.
 *
 * @param number orders the segments that end at the same time
 */
record LogSegment(String taskId, long oldestNanos, long newestNanos, long number, long bytes) {
  /** A task's segments are in the order of its lines. */
  static final Comparator<LogSegment> OLDEST_FIRST =
      Comparator.comparingLong(LogSegment::newestNanos).thenComparingLong(LogSegment::number);

  private static final Pattern NAME =
      Pattern.compile("([\\w-]+)\\.(\\d{1,19})\\.(\\d{1,19})\\.(\\d{1,18})\\.gz");
  private static final Instant LATEST = Instant.EPOCH.plusNanos(Long.MAX_VALUE);
  private static final int BLOCK_BYTES = 4096;

  static Optional<LogSegment> parse(String fileName, long bytes) {
    Matcher name = NAME.matcher(fileName);
    if (!name.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new LogSegment(
            name.group(1),
            Long.parseUnsignedLong(name.group(2)),
            Long.parseUnsignedLong(name.group(3)),
            Long.parseLong(name.group(4)),
            bytes));
  }

  static long nanos(Instant time) {
    if (time.isBefore(Instant.EPOCH)) {
      return 0;
    }
    return time.isAfter(LATEST) ? Long.MAX_VALUE : ChronoUnit.NANOS.between(Instant.EPOCH, time);
  }

  String fileName() {
    return taskId + "." + oldestNanos + "." + newestNanos + "." + number + ".gz";
  }

  Instant oldest() {
    return Instant.EPOCH.plusNanos(oldestNanos);
  }

  Instant newest() {
    return Instant.EPOCH.plusNanos(newestNanos);
  }

  /** A file occupies whole blocks. */
  long bytesOnDisk() {
    return Math.ceilDiv(bytes, BLOCK_BYTES) * BLOCK_BYTES;
  }
}
