package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.manager.LoopbackCluster.Machine;
import dev.swarm.manager.raft.InterruptedForce;
import dev.swarm.manager.raft.storage.DataKeysFile;
import dev.swarm.manager.raft.storage.Sealer;
import docker.swarmkit.v1.NodeRole;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForceNewClusterCrashTest {
  @Test
  void restartAfterACrashBeforeTheFirstCommitForksOnce(@TempDir Path directory) throws Exception {
    try (LoopbackCluster cluster = new LoopbackCluster(directory)) {
      Machine survivor = cluster.bootstrap("survivor");
      Machine lost = cluster.join("lost");
      cluster.promote(lost);
      cluster.stop(lost);
      cluster.stop(survivor);
      SecureRandom random = new SecureRandom();
      var keys = new DataKeysFile(survivor.home.resolve(ManagerRaftLog.KEYS), random);
      InterruptedForce.beforeFirstCommit(
          ManagerRaftLog.entries(survivor.home),
          survivor.identity.current().clusterId(),
          new Peer(survivor.id().value(), "127.0.0.1:" + survivor.port),
          new Sealer(keys.load(Optional.empty()), random));

      cluster.start(survivor);
      String fork = BackupCatalog.plan(cluster.state()).getForkId();
      assertNotEquals("", fork);
      assertEquals(NodeRole.WORKER, cluster.node(lost).role());

      cluster.stop(survivor);
      cluster.start(survivor);
      assertEquals(fork, BackupCatalog.plan(cluster.state()).getForkId());
    }
  }
}
