package dev.swarm.manager.raft.snapshot;

/**
 * The default thresholds for taking a Raft snapshot, and the number of snapshots to keep. The
 * cluster's settings can override the entry threshold and the number kept.
 *
 * @param entries the number of entries that triggers a snapshot
 * @param bytes the total entry size that always triggers a snapshot; a small state is written
 *     earlier
 * @param kept how many snapshots are kept, including the newest
 */
public record SnapshotLimits(int entries, long bytes, int kept) {
  public SnapshotLimits {
    if (entries <= 0 || bytes <= 0) {
      throw new IllegalArgumentException(
          "the entry count and the byte count that trigger a Raft snapshot must be positive");
    }
    if (kept <= 0) {
      throw new IllegalArgumentException("at least one Raft snapshot must be kept");
    }
  }
}
