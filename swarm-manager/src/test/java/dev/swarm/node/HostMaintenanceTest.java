package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.node.client.HostMaintainer.Outcome;
import dev.swarm.node.client.MaintenanceSettings;
import dev.swarm.node.client.MaintenanceStoppedException;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.MaintenanceStatus;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class HostMaintenanceTest {
  private static final MaintenanceSettings QUICK =
      MaintenanceSettings.defaults().withMonitor(Duration.ZERO).withTimeout(TIMEOUT);

  @Test
  void stoppedRunIsResumedOnAnotherManagerWhileAFollowerAndTheLeaderRestart(@TempDir Path directory)
      throws Exception {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode leader = nodes.initialized("m1");
      SwarmClient first = leader.client();
      Map<String, SwarmNode> managers = new HashMap<>(Map.of("m1", leader));
      for (String name : List.of("m2", "m3")) {
        SwarmNode node = nodes.start(name);
        managers.put(name, node);
        EmbeddedNodes.join(
            () -> node.join(first.joinTokens().manager(), nodes.address("m1")), node::status);
        first.nodes().awaitReady(name, TIMEOUT);
      }
      first
          .services()
          .create(container("pinned", "nginx").constraint("node.hostname==m2"))
          .awaitRunning(TIMEOUT);
      IOException failure = new IOException("apt-get failed");

      MaintenanceStoppedException stopped =
          assertThrows(
              MaintenanceStoppedException.class,
              () ->
                  first
                      .maintenance()
                      .run(
                          List.of("m1", "m2"),
                          QUICK,
                          node -> {
                            throw failure;
                          }));
      assertSame(failure, stopped.getCause());
      assertFalse(first.maintenance().status().toString().contains("apt-get"));
      assertEquals("", first.maintenance().status().getClientId());

      List<String> maintained = new ArrayList<>();
      SwarmClient other = Objects.requireNonNull(managers.get("m3")).client();
      MaintenanceStatus status =
          other
              .maintenance()
              .resume(
                  MaintenanceSettings.defaults(),
                  node -> {
                    String name = node.getDescription().getHostname();
                    assertEquals(Availability.DRAIN, node.getSpec().getAvailability());
                    maintained.add(name);
                    Objects.requireNonNull(managers.get(name)).close();
                    nodes.start(name);
                    return Outcome.DONE;
                  });

      assertEquals(MaintenanceRun.State.COMPLETED, status.getState());
      assertEquals(List.of("m1", "m2"), maintained.stream().sorted().toList());
      assertEquals(1, other.services().rollout("pinned").awaitRunning(TIMEOUT).size());
    }
  }
}
