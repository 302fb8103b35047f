package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.NodeRole;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackgroundJoinTest {
  @TempDir Path disk;

  /** A worker can boot before its managers. */
  @Test
  void joinIsRetriedAcrossRestartsUntilTheManagerIsReachable() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.node("manager");
      manager.init();
      TestNode early = nodes.node("early");
      String token = manager.token(NodeRole.WORKER);
      manager.node().close();
      early.startBackgroundJoin(manager.address(), token);
      assertEquals(LocalNodeStatus.State.PENDING, early.node().status().state());
      InProcessNodes.await(
          "it says why", () -> early.node().status().error().contains("cannot be reached"));
      early.restart();
      assertEquals(LocalNodeStatus.State.PENDING, early.node().status().state());
      manager.restart();
      InProcessNodes.await(
          "it is in", () -> early.node().status().state() == LocalNodeStatus.State.ACTIVE);
      assertEquals(2, manager.nodes().size());
      early.restart();
      assertEquals(LocalNodeStatus.State.ACTIVE, early.node().status().state());
    }
  }

  @Test
  void joinWithInvalidTokenFailsImmediatelyAndLeavesNoState() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.node("manager");
      manager.init();
      TestNode testNode = nodes.node("one");
      String token = manager.token(NodeRole.WORKER);
      String secret = token.substring(0, token.length() - 25) + "0".repeat(25);
      for (List<String> row :
          List.of(
              List.of("", "A valid join token is necessary to join this cluster"),
              List.of(secret, "A valid join token is necessary to join this cluster"),
              List.of(InProcessNodes.TOKEN, "remote CA does not match fingerprint"),
              List.of("nonsense", "invalid join token"))) {
        SwarmException refusal =
            assertThrows(
                InvalidRequestException.class,
                () ->
                    testNode.node().join(testNode.joinRequest(manager.address(), row.getFirst())));
        assertTrue(
            String.valueOf(refusal.getMessage()).contains(row.get(1)),
            String.valueOf(refusal.getMessage()));
        assertEquals(LocalNodeStatus.inactive(), testNode.node().status());
      }
      testNode.restart();
      assertEquals(LocalNodeStatus.inactive(), testNode.node().status());
      assertEquals(1, manager.nodes().size());
    }
  }
}
