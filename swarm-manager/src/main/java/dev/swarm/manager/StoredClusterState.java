package dev.swarm.manager;

import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.raft.StoredStateReader;
import dev.swarm.manager.raft.members.LevelFile;
import dev.swarm.manager.raft.storage.DataKeysFile;
import dev.swarm.manager.raft.storage.Sealer;
import dev.swarm.manager.raft.storage.UnlockKey;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/** Decrypts the cluster state in the directory of a manager that is stopped or has no leader. */
public final class StoredClusterState {
  private StoredClusterState() {}

  /** Returns an empty state if the manager has no Raft log. */
  public static Snapshot read(
      Path directory, String clusterId, Optional<UnlockKey> unlock, SecureRandom random)
      throws IOException {
    DataKeysFile keys = new DataKeysFile(directory.resolve(ManagerRaftLog.KEYS), random);
    if (!keys.exists()) {
      return Snapshot.EMPTY;
    }
    LevelFile.requireKnown(directory.resolve(ManagerRaftLog.LEVEL));
    return StoredStateReader.read(
        ManagerRaftLog.entries(directory), clusterId, new Sealer(keys.load(unlock), random));
  }
}
