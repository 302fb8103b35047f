package dev.swarm.manager.raft.snapshot;

import dev.swarm.v1.ReadSnapshotRequest;
import dev.swarm.v1.ReadSnapshotResponse;
import java.io.IOException;

/** Reads chunks of Raft snapshots from other managers. Calls block. */
@FunctionalInterface
public interface SnapshotSource {
  /**
   * @param managerId the manager to read from
   * @throws IOException on timeout, or if the snapshot no longer exists
   */
  ReadSnapshotResponse read(String managerId, ReadSnapshotRequest request) throws IOException;
}
