package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.InProcessNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.v1.ReadmitNodeRequest;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpiredCertificateRejoinTest {

  @TempDir Path disk;

  private static String readmit(TestNode manager, String node) {
    return RecoveryGrpc.newBlockingStub(manager.node().channel())
        .readmitNode(ReadmitNodeRequest.newBuilder().setNodeId(node).build())
        .getToken();
  }

  private static boolean isHere(TestNode manager, String id) {
    return manager.nodes().stream()
        .filter(node -> node.getId().equals(id))
        .anyMatch(node -> node.getStatus().getState() == NodeStatus.State.READY);
  }

  @Test
  void expiredWorkerRejoinsWithReadmissionTokenAndKeepsItsId() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.initialized("manager");
      TestNode worker = nodes.joined("worker", manager, NodeRole.WORKER);
      String id = worker.id();
      worker.close();
      new StoredCertificate(worker, manager).expireAt(Instant.now().minus(Duration.ofDays(365)));
      worker.restart();
      String error = worker.node().status().error();
      assertTrue(error.contains("swarm node readmit " + id), error);
      await("it is missed", () -> !isHere(manager, id));

      List<String> there = List.of(manager.address());
      String wrong = manager.token(NodeRole.WORKER);
      SwarmException refused =
          assertThrows(InvalidRequestException.class, () -> worker.node().rejoin(there, wrong));
      assertTrue(
          String.valueOf(refused.getMessage()).contains("invalid readmission token"),
          String.valueOf(refused.getMessage()));
      assertEquals(error, worker.node().status().error());

      String token = readmit(manager, id);
      worker.node().rejoin(there, token);
      assertEquals(id, worker.id());
      assertTrue(isHere(manager, id));
      assertThrows(InvalidRequestException.class, () -> worker.node().rejoin(there, token));
      assertTrue(isHere(manager, id));
      worker.restart();
      assertEquals("", worker.node().status().error());
      assertEquals(2, manager.nodes().size());
    }
  }

  @Test
  void runningNodeContinuesIfItsNewCertificateCannotBeSaved() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.initialized("manager");
      TestNode worker = nodes.joined("worker", manager, NodeRole.WORKER);
      String id = worker.id();
      worker.close();
      await("the worker is disconnected", () -> !isHere(manager, id));
      String token = readmit(manager, id);
      worker.restart();
      Path pendingKey = worker.dataDir.resolve("swarm/certificates/swarm-node.key.next");
      Files.createDirectories(pendingKey.resolve("obstacle"));

      SwarmException failure =
          assertThrows(
              SwarmException.class, () -> worker.node().rejoin(List.of(manager.address()), token));

      assertTrue(String.valueOf(failure.getMessage()).contains("cannot save"), failure::toString);
      assertEquals("", worker.node().status().error());
      // Without a token, a rejoin only reconnects the agent, and fails if the agent is stopped.
      worker.node().rejoin(List.of(manager.address()), "");
      await("the worker is Ready", () -> isHere(manager, id));
    }
  }

  /** The certificate becomes valid while the node runs, as when NTP corrects a clock. */
  @Test
  void workerWithAWrongClockReconnectsWithoutARestart() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.initialized("manager");
      TestNode worker = nodes.joined("worker", manager, NodeRole.WORKER);
      String id = worker.id();
      worker.close();
      await("the worker is disconnected", () -> !isHere(manager, id));
      Instant from = Instant.now().plusSeconds(2);
      new StoredCertificate(worker, manager).validBetween(from, from.plus(Duration.ofDays(90)));

      worker.restart();

      await("the worker is Ready", () -> isHere(manager, id));
      assertEquals(NodePhase.MEMBER, worker.node().phase());
      assertEquals("", worker.node().status().error());
    }
  }

  @Test
  void managerWithoutItsRaftLogNamesTheRemedyAndRejoinsWithAToken() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode first = nodes.initialized("first");
      TestNode second = nodes.joined("second", first, NodeRole.MANAGER);
      String id = second.id();
      second.close();
      await("the leader steps down", () -> !first.node().manager().orElseThrow().leads());
      var _ = first.node().init(first.initRequest(true));
      new StoredCertificate(second, first).expireAt(Instant.now().minus(Duration.ofDays(365)));
      new NodeDirectory(second.dataDir, new SecureRandom()).deleteManager();
      second.restart();

      assertEquals(NodePhase.EXPIRED, second.node().phase());
      String error = second.node().status().error();
      assertTrue(error.contains("swarm node readmit " + id), error);
      first.setDesiredRole(second, NodeRole.MANAGER);
      await("it is promoted", () -> first.node(second).getRole() == NodeRole.MANAGER);
      await("it is missed", () -> !isHere(first, id));
      second.node().rejoin(List.of(first.address()), readmit(first, id));
      await("it votes", () -> first.hasManager(second));
    }
  }

  @Test
  void workerWithACertificateFromTheFutureRejoins() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.initialized("manager");
      TestNode worker = nodes.joined("worker", manager, NodeRole.WORKER);
      String id = worker.id();
      worker.close();
      new StoredCertificate(worker, manager).expireAt(Instant.now().plus(Duration.ofDays(365)));
      worker.restart();
      await("the worker is disconnected", () -> !isHere(manager, id));

      worker.node().rejoin(List.of(manager.address()), readmit(manager, id));

      assertTrue(isHere(manager, id));
    }
  }
}
