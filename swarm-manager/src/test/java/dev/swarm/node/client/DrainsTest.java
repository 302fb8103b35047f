package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.DrainedTask;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DrainsTest {
  @AutoClose private final TestCluster cluster = TestCluster.start(0, node -> new ImageEngine());
  private final Drains drains = cluster.client().drains();

  @Test
  void drainIsRefusedUntilAnotherNodeCanTakeTheTasks() {
    cluster.addNode("first");
    cluster.client().services().create(container("web", "nginx").replicas(2)).awaitRunning(TIMEOUT);

    String refusal =
        String.valueOf(
            assertThrows(
                    InvalidRequestException.class,
                    () -> drains.start("first", DrainOptions.defaults()))
                .getMessage());
    assertTrue(refusal.contains("web.1, web.2 would stay pending"), refusal);
    assertFalse(drains.status("first").getDraining());

    cluster.addNode("second");
    drains.start("first", DrainOptions.defaults());
    DrainStatus status = drains.await("first", TIMEOUT);

    assertEquals(
        List.of("moved to second", "moved to second"),
        status.getTasksList().stream().map(DrainedTask::getMessage).toList());
  }

  @Test
  void invalidRequestsAndWaitsForAnActiveNodeFail() {
    cluster.addNode("first");
    DrainOptions options = DrainOptions.defaults();

    assertThrows(NotFoundException.class, () -> drains.start("nope", options));
    assertThrows(
        InvalidRequestException.class,
        () -> drains.start("first", options.deadline(Duration.ofSeconds(-1))));
    assertThrows(
        InvalidRequestException.class,
        () -> drains.start("first", options.stopPinned().leaveVolumes()));
    assertEquals(
        "cannot wait for the drain of node first: its availability is not drain",
        assertThrows(SwarmException.class, () -> drains.await("first", TIMEOUT)).getMessage());
  }
}
