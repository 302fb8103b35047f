package dev.swarm.cli.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One manager's copy of the Raft log on a simulated disk. Written entries survive a process crash.
 * Only synced entries are sure to survive a power loss, which truncates the rest at a random byte.
 */
final class SimRaftStorage {
  private final Simulation simulation;
  private final SimRandom simRandom;
  private final Runnable onSynced;
  private final List<Entry> entries = new ArrayList<>();
  private int synced;
  private int syncing; // the size that the running sync covers; 0 if none is running
  private int generation;

  /** A Raft log entry, compared by identity. The no-op entry that opens a term is empty. */
  static final class Entry {
    private final byte[] bytes;
    private final long term;

    Entry(byte[] bytes, long term) {
      this.bytes = bytes;
      this.term = term;
    }

    byte[] bytes() {
      return bytes;
    }

    long term() {
      return term;
    }

    boolean opensTerm() {
      return bytes.length == 0;
    }
  }

  SimRaftStorage(Simulation simulation, SimRandom simRandom, Runnable onSynced) {
    this.simulation = simulation;
    this.simRandom = simRandom;
    this.onSynced = onSynced;
  }

  int size() {
    return entries.size();
  }

  Entry get(int index) {
    return entries.get(index);
  }

  int synced() {
    return synced;
  }

  private long lastTerm() {
    return entries.isEmpty() ? 0 : entries.getLast().term;
  }

  /**
   * Returns whether {@code other} is at least as up to date, which is Raft's condition for a vote.
   */
  boolean isNoNewerThan(SimRaftStorage other) {
    return lastTerm() != other.lastTerm() ? lastTerm() < other.lastTerm() : size() <= other.size();
  }

  int sharedWith(SimRaftStorage other) {
    int shared = Math.min(size(), other.size());
    while (shared > 0 && entries.get(shared - 1) != other.entries.get(shared - 1)) {
      shared--;
    }
    return shared;
  }

  void append(Entry entry) {
    entries.add(entry);
    sync();
  }

  void follow(SimRaftStorage leader) {
    int shared = sharedWith(leader);
    keep(shared);
    entries.addAll(leader.entries.subList(shared, leader.size()));
    sync();
  }

  /** Installs a durable Raft snapshot that covers the leader's first {@code count} entries. */
  void replace(SimRaftStorage leader, int count) {
    keep(0);
    entries.addAll(leader.entries.subList(0, count));
    synced = count;
  }

  private void keep(int count) {
    entries.subList(count, entries.size()).clear();
    synced = Math.min(synced, count);
    syncing = Math.min(syncing, count);
  }

  /** Starts a sync of all entries written so far, unless one is running (group commit). */
  private void sync() {
    if (syncing > 0 || synced == size()) {
      return;
    }
    syncing = size();
    int mine = generation;
    simulation
        .time()
        .after(
            diskLatency(),
            () -> {
              if (mine == generation) {
                synced = Math.max(synced, syncing);
                syncing = 0;
                onSynced.run();
                sync();
              }
            });
  }

  Duration diskLatency() {
    if (!simulation.has(Feature.SLOW_DISKS) || !simulation.faultsAreOn()) {
      return simRandom.millis(0, 4);
    }
    return simRandom.percent(92) ? simRandom.millis(1, 100) : simRandom.millis(100, 3000);
  }

  /** Reopens the log after a process restart, keeping unsynced entries. */
  void reopen() {
    generation++;
    syncing = 0;
    sync();
  }

  /**
   * Drops a random suffix of the unsynced entries.
   *
   * @param imaged the number of entries that the Raft snapshot on disk covers
   */
  void losePower(int imaged) {
    int safe = Math.max(synced, imaged);
    long written = 0;
    for (Entry entry : entries.subList(safe, size())) {
      written += entry.bytes.length + 1;
    }
    long left = simRandom.below(written + 1);
    int whole = safe;
    while (whole < size() && entries.get(whole).bytes.length + 1 <= left) {
      left -= entries.get(whole).bytes.length + 1;
      whole++;
    }
    if (whole < size()) {
      simulation.note("the power takes %d entries with it".formatted(size() - whole));
    }
    keep(whole);
    synced = whole;
    generation++;
    syncing = 0;
  }

  void clear() {
    keep(0);
  }
}
