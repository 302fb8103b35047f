package dev.swarm.manager.raft;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.manager.raft.storage.Sealer;
import java.io.IOException;
import java.nio.file.Path;

/** Leaves the files of a manager that crashed while it forced a new cluster. */
public final class InterruptedForce {
  private InterruptedForce() {}

  public static void beforeFirstCommit(Path log, String clusterId, Peer self, Sealer sealer)
      throws IOException {
    RaftOptions options = RaftOptions.of(log, clusterId, self, RaftOptions.Start.FORCE_NEW_CLUSTER);
    RaftLogDirectory.open(options, sealer, new JoinMark(options)).close();
  }
}
