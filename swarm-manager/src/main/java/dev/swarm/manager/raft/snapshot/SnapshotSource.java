package dev.swarm.manager.raft.snapshot;

import dev.swarm.v1.ReadSnapshotRequest;
import dev.swarm.v1.ReadSnapshotResponse;
import java.io.IOException;

/** Reads chunks of Raft snapshots from other managers. Calls block. */
@FunctionalInterface
public interface SnapshotSource {
  /**
   * Reads one Raft snapshot chunk from a manager.
   *
   * @throws IOException on timeout, or if the snapshot no longer exists
   */
  ReadSnapshotResponse read(String managerId, ReadSnapshotRequest request) throws IOException;
}
