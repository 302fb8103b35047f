package dev.swarm.cli.node.daemon;

import static dev.swarm.cli.node.daemon.InProcessNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.node.daemon.InProcessNodes.TestNode;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.Validity;
import dev.swarm.v1.ReadmitNodeRequest;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RootCA;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpiredCertificateRejoinTest {
  private static final SecureRandom RANDOM = new SecureRandom();

  @TempDir Path disk;

  /** Replaces a stopped node's certificate with one that has expired. */
  private static void expire(TestNode testNode, TestNode manager)
      throws IOException, CredentialException {
    var files = new NodeDirectory(testNode.dataDir, RANDOM).identity();
    NodeIdentity now = files.load().orElseThrow();
    RootCA root =
        manager
            .node()
            .manager()
            .orElseThrow()
            .requests()
            .snapshot()
            .cluster()
            .orElseThrow()
            .object()
            .getRootCa();
    KeyPair keys = PrivateKeys.generate(RANDOM);
    byte[] chain =
        CertificateAuthority.load(root.getCaCert().toByteArray(), root.getCaKey().toByteArray())
            .issue(
                CertificateRequest.create(keys, RANDOM),
                now.self(),
                Validity.DEFAULT,
                Instant.now().minus(Duration.ofDays(365)),
                RANDOM);
    files.store(NodeIdentity.of(now.root(), chain, keys.getPrivate()));
  }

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
      expire(worker, manager);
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
  void expiredManagerRejoinsAsAManagerAndKeepsItsId() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode first = nodes.initialized("first");
      nodes.joined("second", first, NodeRole.MANAGER);
      TestNode third = nodes.joined("third", first, NodeRole.MANAGER);
      String id = third.id();
      third.close();
      expire(third, first);
      third.restart();
      await("it is missed", () -> !isHere(first, id));
      assertFalse(third.node().status().error().isEmpty());
      third.node().rejoin(List.of(first.address()), readmit(first, id));
      assertEquals(id, third.id());
      assertEquals(3, third.nodes().size());
      await("it votes", () -> first.hasManager(third));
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
}
