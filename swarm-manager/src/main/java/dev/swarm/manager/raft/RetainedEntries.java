package dev.swarm.manager.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides which recent entries log compaction keeps for followers that lag slightly. Their number
 * and total size are both limited, because every start reads and verifies them. Thread-safe.
 */
final class RetainedEntries {
  private record Entry(long index, int bytes) {}

  private final int entriesMax;
  private final Deque<Entry> recent = new ArrayDeque<>();
  private long recentBytes;
  private long lastDispensable = -1;

  RetainedEntries(int entriesMax) {
    this.entriesMax = entriesMax;
  }

  /**
   * Records an applied entry. Indexes must increase, and may have gaps.
   *
   * @param bytesMax the current limit on the total size of retained entries
   */
  synchronized void applied(long index, int bytes, long bytesMax) {
    recent.addLast(new Entry(index, bytes));
    recentBytes += bytes;
    lastDispensable = Math.max(lastDispensable, index - entriesMax);
    while (!recent.isEmpty()
        && (recentBytes > bytesMax || recent.getFirst().index() <= lastDispensable)) {
      Entry oldest = recent.removeFirst();
      recentBytes -= oldest.bytes();
      lastDispensable = Math.max(lastDispensable, oldest.index());
    }
  }

  /** Returns the index of the newest entry that need not be kept; -1 if all must be kept. */
  synchronized long lastDispensable() {
    return lastDispensable;
  }
}
