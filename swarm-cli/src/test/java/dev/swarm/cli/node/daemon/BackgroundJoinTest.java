package dev.swarm.cli.node.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.node.daemon.NodesInOneProcess.One;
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
    try (NodesInOneProcess nodes = new NodesInOneProcess(disk)) {
      One manager = nodes.node("manager");
      manager.init();
      One early = nodes.node("early");
      String token = manager.token(NodeRole.WORKER);
      manager.node().close();
      early.beginsToJoin(manager.address(), token);
      assertEquals(LocalNodeStatus.State.PENDING, early.node().status().state());
      NodesInOneProcess.await(
          "it says why", () -> early.node().status().error().contains("cannot be reached"));
      early.restart();
      assertEquals(LocalNodeStatus.State.PENDING, early.node().status().state());
      manager.restart();
      NodesInOneProcess.await(
          "it is in", () -> early.node().status().state() == LocalNodeStatus.State.ACTIVE);
      assertEquals(2, manager.nodes().size());
      early.restart();
      assertEquals(LocalNodeStatus.State.ACTIVE, early.node().status().state());
    }
  }

  @Test
  void joinWithInvalidTokenFailsImmediatelyAndLeavesNoState() throws Exception {
    try (NodesInOneProcess nodes = new NodesInOneProcess(disk)) {
      One manager = nodes.node("manager");
      manager.init();
      One one = nodes.node("one");
      String token = manager.token(NodeRole.WORKER);
      String secret = token.substring(0, token.length() - 25) + "0".repeat(25);
      for (List<String> row :
          List.of(
              List.of("", "A valid join token is necessary to join this cluster"),
              List.of(secret, "A valid join token is necessary to join this cluster"),
              List.of(NodesInOneProcess.TOKEN, "remote CA does not match fingerprint"),
              List.of("nonsense", "invalid join token"))) {
        SwarmException refusal =
            assertThrows(
                InvalidRequestException.class,
                () -> one.node().join(one.joinRequest(manager.address(), row.getFirst())));
        assertTrue(
            String.valueOf(refusal.getMessage()).contains(row.get(1)),
            String.valueOf(refusal.getMessage()));
        assertEquals(LocalNodeStatus.inactive(), one.node().status());
      }
      one.restart();
      assertEquals(LocalNodeStatus.inactive(), one.node().status());
      assertEquals(1, manager.nodes().size());
    }
  }
}
