package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.raft.storage.LockedException;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.NodeSpec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AutolockedBootstrapTest {
  @Test
  void aNewAutolockedClusterIsEncryptedFromItsFirstWrite(@TempDir Path directory)
      throws IOException {
    SecureRandom random = new SecureRandom();
    SystemClock clock = new SystemClock();
    ClusterSpec.Builder spec = ClusterBootstrap.defaultSpec().toBuilder();
    spec.getEncryptionConfigBuilder().setAutoLockManagers(true);
    ClusterBootstrap cluster =
        ClusterBootstrap.create(
            spec.build(), NodeSpec.Availability.DRAIN, new RandomIds(random), random, clock.now());
    ManagerOptions options =
        ManagerOptions.onDisk(
                new IdentityHolder(cluster.identity(), clock),
                directory,
                new InetSocketAddress("127.0.0.1", 0),
                new HostPort("127.0.0.1", HostPort.SWARM_PORT))
            // Every later rewrite of the keys fails, so only the first write can have locked them.
            .withLock(
                Optional.empty(),
                _ -> {
                  throw new IOException("disk full");
                });

    Manager.start(options.withFounding(cluster)).close();

    assertThrows(LockedException.class, () -> Manager.start(options).close());
  }
}
