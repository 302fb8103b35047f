package dev.swarm.cli.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.model.Service;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.manager.Manager;
import dev.swarm.manager.ManagerOptions;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.Founding;
import dev.swarm.manager.log.UnlockKey;
import dev.swarm.manager.loop.SystemClock;
import dev.swarm.testing.FreePorts;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeSpec;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that embedding code written for the first release (414014ca) still compiles and runs. */
@SuppressWarnings("deprecation")
class FirstReleaseCompatibilityTest {
  private final SecureRandom random = new SecureRandom();
  private final SystemClock clock = new SystemClock();

  @Test
  void anAutolockedManagerOnDiskRestartsWithItsServices(@TempDir Path directory) throws Exception {
    ClusterSpec.Builder spec = Founding.defaultSpec().toBuilder();
    spec.getEncryptionConfigBuilder().setAutoLockManagers(true);
    Founding founding = founding(spec.build());
    Optional<UnlockKey> key =
        Optional.of(
            new UnlockKey(founding.cluster().object().getUnlockKeys(0).getKey().toByteArray()));
    int port = FreePorts.port();
    ManagerOptions options =
        ManagerOptions.onDisk(
                new IdentityHolder(founding.identity(), clock),
                directory,
                new InetSocketAddress("127.0.0.1", port),
                "127.0.0.1:" + port)
            .withLock(key, current -> {});

    try (Manager manager = Manager.start(options.withFounding(founding))) {
      createService(manager);
    }

    try (Manager manager = Manager.start(options)) {
      assertEquals(3, service(manager).replicas());
    }
  }

  @Test
  void inMemoryManagerReportsServiceModeAndReplicaCount() throws Exception {
    Founding founding = founding(Founding.defaultSpec());
    IdentityHolder identity = new IdentityHolder(founding.identity(), clock);

    try (Manager manager = Manager.start(ManagerOptions.inMemory(identity, founding))) {
      createService(manager);

      Service service = service(manager);
      assertFalse(service.isGlobal() || service.isJob());
      assertEquals(3, service.replicas());
      assertEquals(0, service.concurrent());
    }
  }

  private Founding founding(ClusterSpec spec) {
    return Founding.create(
        spec, NodeSpec.Availability.ACTIVE, new RandomIds(random), random, clock.now());
  }

  private static void createService(Manager manager) {
    manager.ready().toCompletableFuture().join();
    CreateServiceRequest.Builder request = CreateServiceRequest.newBuilder();
    request.getSpecBuilder().getAnnotationsBuilder().setName("web");
    request.getSpecBuilder().getReplicatedBuilder().setReplicas(3);
    request.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("nginx");
    var _ = ControlGrpc.newBlockingStub(manager.localChannel()).createService(request.build());
  }

  private static Service service(Manager manager) {
    return manager
        .when(state -> state.serviceNamed("web").isPresent())
        .toCompletableFuture()
        .join()
        .serviceNamed("web")
        .orElseThrow();
  }
}
