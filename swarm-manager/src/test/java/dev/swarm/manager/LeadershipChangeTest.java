package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.ca.ClusterBootstrap;
import docker.swarmkit.v1.NodeSpec;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LeadershipChangeTest {
  private static final Duration FOREVER = Duration.ofDays(1);

  @Test
  void electionAndCloseEndTheWait(@TempDir Path directory) throws Exception {
    SecureRandom random = new SecureRandom();
    SystemClock clock = new SystemClock();
    ClusterBootstrap cluster =
        ClusterBootstrap.create(
            ClusterBootstrap.defaultSpec(),
            NodeSpec.Availability.DRAIN,
            new RandomIds(random),
            random,
            clock.now());
    ManagerOptions options =
        ManagerOptions.onDisk(
            new IdentityHolder(cluster.identity(), clock),
            directory,
            new InetSocketAddress("127.0.0.1", 0),
            new HostPort("127.0.0.1", HostPort.SWARM_PORT));

    try (Manager manager = Manager.start(options.withFounding(cluster))) {
      var _ = manager.awaitLeadershipChange(false, FOREVER);
      assertTrue(manager.leads());
      assertFalse(manager.awaitLeadershipChange(false, FOREVER));

      var wait = new FutureTask<>(() -> manager.awaitLeadershipChange(true, FOREVER));
      Thread waiter = Thread.ofPlatform().daemon().start(wait);
      while (waiter.isAlive() && waiter.getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }
      manager.close();
      assertTrue(wait.get());
      assertFalse(manager.awaitLeadershipChange(false, FOREVER));
    }
  }
}
