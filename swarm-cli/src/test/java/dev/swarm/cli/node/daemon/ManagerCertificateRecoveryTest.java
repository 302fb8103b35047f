package dev.swarm.cli.node.daemon;

import static dev.swarm.cli.node.daemon.InProcessNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.node.daemon.InProcessNodes.TestNode;
import dev.swarm.worker.api.NodePhase;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RemoveNodeRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Managers whose certificates are not valid at the current time recover without an operator. */
class ManagerCertificateRecoveryTest {
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir Path disk;

  /** Waits until the node has stored a valid certificate that the leader issued. */
  private static void awaitRenewed(TestNode node, StoredCertificate stored) {
    await(
        node.name + " has a regular certificate",
        () -> {
          Instant from = stored.certificate().getNotBefore().toInstant();
          return Duration.between(from, Instant.now()).toDays() == 0
              && node.node(node).getStatus().getState() == NodeStatus.State.READY;
        });
    assertEquals("", node.node().status().error());
  }

  @Test
  void soleManagerRecoversAfterUnlockAndCanForceANewCluster() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.initialized("manager");
      String id = manager.id();
      manager.enableAutolock();
      String key = manager.node().unlockKey();
      var stored = new StoredCertificate(manager, manager, Optional.of(key));
      manager.close();
      stored.expireAt(Instant.now().minus(YEAR));

      manager.restart();
      manager.node().unlock(key);
      assertEquals(NodePhase.MEMBER, manager.node().phase());
      assertEquals(id, manager.node().init(manager.initRequest(true)));

      awaitRenewed(manager, stored);
      manager.restart();
      assertEquals(NodePhase.LOCKED, manager.node().phase());
    }
  }

  /** The certificate was issued while the clock was a year ahead. */
  @Test
  void soleManagerReplacesACertificateFromTheFuture() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.initialized("manager");
      var stored = new StoredCertificate(manager, manager);
      manager.close();
      stored.expireAt(Instant.now().plus(YEAR));

      manager.restart();

      assertEquals(NodePhase.MEMBER, manager.node().phase());
      awaitRenewed(manager, stored);
    }
  }

  @Test
  void expiredManagersRegainTheirQuorumButCannotTakeOverAForcedCluster() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode first = nodes.initialized("first");
      TestNode second = nodes.joined("second", first, NodeRole.MANAGER);
      TestNode third = nodes.joined("third", first, NodeRole.MANAGER);
      List<TestNode> all = List.of(first, second, third);
      await("all vote", () -> first.hasManager(second) && first.hasManager(third));
      List<StoredCertificate> stored =
          all.stream().map(node -> new StoredCertificate(node, first)).toList();
      all.reversed().forEach(TestNode::close);
      stored.get(0).expireAt(Instant.now().minus(YEAR));
      stored.get(1).expireAt(Instant.now().minus(YEAR));
      stored.get(2).expireAt(Instant.now().minus(YEAR));

      first.restart();
      assertEquals(NodePhase.MEMBER, first.node().phase());
      second.restart();
      awaitRenewed(first, stored.get(0));
      awaitRenewed(second, stored.get(1));
      // One expired manager returns to a swarm that has a leader.
      third.restart();
      awaitRenewed(third, stored.get(2));

      // The two others keep a state in which they are a majority.
      third.close();
      second.close();
      var _ = first.node().init(first.initRequest(true));
      String removed = stored.get(2).load().nodeId();
      var _ =
          first
              .control()
              .removeNode(RemoveNodeRequest.newBuilder().setNodeId(removed).setForce(true).build());
      stored.get(1).expireAt(Instant.now().minus(YEAR));
      stored.get(2).expireAt(Instant.now().minus(YEAR));
      second.restart();
      third.restart();
      await(
          "the former managers elect a leader",
          () -> second.node().status().controlAvailable() || !second.node().status().manager());

      first.addLabel(first.node(first));
      assertEquals(
          List.of(first.id()),
          first.nodes().stream()
              .filter(node -> node.getRole() == NodeRole.MANAGER)
              .map(node -> node.getId())
              .toList());
      assertTrue(first.nodes().stream().noneMatch(node -> node.getId().equals(removed)));
    }
  }
}
