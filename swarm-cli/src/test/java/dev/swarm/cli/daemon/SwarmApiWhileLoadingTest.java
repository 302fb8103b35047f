package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.cli.daemon.api.routes.backend.SwarmNodeApiAdapter;
import dev.swarm.host.SystemClock;
import dev.swarm.node.SwarmNode;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.engine.SimpleEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Engine API while the node loads its state after a start. */
class SwarmApiWhileLoadingTest {
  @TempDir Path disk;
  private final CountDownLatch loaded = new CountDownLatch(1);

  @Test
  void swarmRequestsGet503IfTheNodeIsStillLoadingAfterTheWaitTimeout() throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode node = nodes.node("loading");
      var adapter = new SwarmNodeApiAdapter(node.node(), loaded, Duration.ZERO, new SystemClock());
      try (NodeApiFixture api = new NodeApiFixture(node, adapter)) {
        List<String> requests = new ArrayList<>(NodeApiFixture.MANAGER_REQUESTS);
        requests.addAll(List.of(NodeApiFixture.INIT, NodeApiFixture.JOIN, NodeApiFixture.LEAVE));
        for (String request : requests) {
          String error = api.errorOf(request);
          assertTrue(error.startsWith("503 This node is still loading"), request + ": " + error);
        }
        assertEquals("", api.errorOf("GET /info"));
        assertEquals("", api.errorOf("GET /version"));
        assertEquals(LocalNodeStatus.State.PENDING, adapter.status().state());

        loaded.countDown();
        assertEquals(LocalNodeStatus.State.INACTIVE, adapter.status().state());
      }
    }
  }

  @Test
  void whileNodeLoadsStatusCallBlocksButCurrentStatusReturnsPending() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      var adapter =
          new SwarmNodeApiAdapter(
              nodes.node("loading").node(), loaded, Duration.ofDays(1), new SystemClock());
      var status = new FutureTask<>(adapter::status);
      Thread caller = Thread.ofPlatform().daemon().start(status);
      InProcessNodes.await(
          "the caller waits", () -> caller.getState() == Thread.State.TIMED_WAITING);
      assertEquals(LocalNodeStatus.State.PENDING, adapter.currentStatus().state());
      assertFalse(status.isDone());

      loaded.countDown();
      assertEquals(LocalNodeStatus.State.INACTIVE, status.get(1, TimeUnit.MINUTES).state());
    }
  }

  @Test
  void nodeWhoseLoadingEndedWithoutSuccessIsNotReportedAsInactive() throws IOException {
    try (var engine = SimpleEngine.of("echo", _ -> {});
        SwarmNode node = SwarmNode.builder(disk).engine(engine).open()) {
      var adapter = new SwarmNodeApiAdapter(node, loaded, Duration.ZERO, new SystemClock());

      loaded.countDown();

      assertEquals(LocalNodeStatus.State.PENDING, adapter.status().state());
    }
  }
}
