package dev.swarm.manager.raft.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.Manager;
import dev.swarm.manager.ManagerOptions;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.ca.RestoredCluster;
import dev.swarm.testing.FreePorts;
import docker.swarmkit.v1.NodeSpec;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real manager that starts alone on the state of a swarm below the minimum level. */
class OlderSwarmTest {
  private final SecureRandom random = new SecureRandom();
  private final SystemClock clock = new SystemClock();
  private final ClusterBootstrap bootstrap =
      ClusterBootstrap.create(
          ClusterBootstrap.defaultSpec(),
          NodeSpec.Availability.ACTIVE,
          new RandomIds(random),
          random,
          clock.now());

  private Snapshot older(int level, int pin) {
    Cluster cluster = bootstrap.cluster();
    var object = cluster.object().toBuilder().setFeatureLevel(level).setFeatureLevelMax(pin);
    List<Change> changes = new ArrayList<>(bootstrap.changes());
    changes.set(0, new Change.PutCluster(cluster.withObject(object.build())));
    return Snapshot.EMPTY.apply(1, Instant.ofEpochSecond(1_700_000_000), changes).snapshot();
  }

  private ManagerOptions options(NodeIdentity identity, Path directory) {
    int port = FreePorts.port();
    return ManagerOptions.onDisk(
        new IdentityHolder(identity, clock),
        directory.resolve("manager"),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
        new HostPort("127.0.0.1", port));
  }

  @Test
  void pinnedSwarmIsAtTheMinimumWhenItsManagerIsReady(@TempDir Path directory) throws Exception {
    ManagerOptions options = options(bootstrap.identity(), directory).withRestored(older(6, 6));
    try (Manager manager = Manager.start(options)) {
      manager.ready().toCompletableFuture().get(1, TimeUnit.MINUTES);

      var cluster = manager.requests().snapshot().cluster().orElseThrow().object();
      assertTrue(manager.leads());
      assertEquals(FeatureLevel.MINIMUM, cluster.getFeatureLevel());
      assertEquals(FeatureLevel.MINIMUM, cluster.getFeatureLevelMax());
    }
  }

  @Test
  void restoredBackupRisesToTheNewestLevelWhileOrchestrationIsPaused(@TempDir Path directory)
      throws Exception {
    RestoredCluster restored =
        RestoredCluster.of(
            older(FeatureLevel.FIRST, 0), new RandomIds(random), random, clock.now());
    ManagerOptions options = options(restored.identity(), directory).withRestored(restored.state());
    try (Manager manager = Manager.start(options)) {
      manager
          .when(
              state -> state.cluster().isPresent() && state.featureLevel() == FeatureLevel.known())
          .toCompletableFuture()
          .get(1, TimeUnit.MINUTES);

      assertTrue(manager.requests().snapshot().holdsStill());
    }
  }
}
