package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.InProcessNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.Manager;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.identity.DispatcherChannels;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthGrpc;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.UpdateClusterRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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

  /** Stops the leader last, after it has stepped down, so that it does not wait for a successor. */
  private static void stopAll(List<TestNode> managers) {
    managers.stream().filter(node -> !leads(node)).toList().forEach(TestNode::close);
    await("no manager leads", () -> managers.stream().noneMatch(node -> leads(node)));
    managers.forEach(TestNode::close);
  }

  private static boolean leads(TestNode node) {
    return node.node().manager().filter(Manager::leads).isPresent();
  }

  /** The health check needs the same permission as Raft messages. */
  private static void assertRefusedAsManager(NodeIdentity caller, TestNode manager) {
    SystemClock clock = new SystemClock();
    try (var channels = new DispatcherChannels(Runnable::run, clock)) {
      ManagedChannel channel =
          channels.open(HostPort.manager(manager.address()), new IdentityHolder(caller, clock));
      try {
        var refusal =
            assertThrows(
                StatusRuntimeException.class,
                () ->
                    HealthGrpc.newBlockingStub(channel)
                        .withWaitForReady()
                        .withDeadlineAfter(1, TimeUnit.MINUTES)
                        .check(HealthCheckRequest.getDefaultInstance()));
        assertEquals(Status.Code.PERMISSION_DENIED, refusal.getStatus().getCode());
      } finally {
        channel.shutdownNow();
      }
    }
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

  private static void takeRaftSnapshot(TestNode manager) {
    Cluster cluster = manager.cluster();
    ClusterSpec.Builder spec = cluster.getSpec().toBuilder();
    spec.getRaftBuilder().setSnapshotInterval(2);
    var _ =
        manager
            .control()
            .updateCluster(
                UpdateClusterRequest.newBuilder()
                    .setClusterId(cluster.getId())
                    .setClusterVersion(cluster.getMeta().getVersion())
                    .setSpec(spec)
                    .build());
    await(
        "a Raft snapshot after entry 0 exists",
        () -> {
          manager.addLabel(manager.node(manager));
          try (Stream<Path> files =
              Files.list(manager.dataDir.resolve("swarm/manager/raft/snapshots"))) {
            return files.anyMatch(file ->
                file.getFileName().toString().matches("snapshot-(?!0+-)[0-9a-f]+-[0-9a-f]+"));
          }
        });
  }

  /** The certificate was issued while the clock was a year ahead. */
  @Test
  void soleManagerReplacesACertificateFromTheFuture() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.initialized("manager");
      var stored = new StoredCertificate(manager, manager);
      takeRaftSnapshot(manager);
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
      stopAll(all);
      // The first certificate expires while its manager waits for a quorum.
      Instant soon = Instant.now().plusSeconds(1);
      stored.get(0).expireAt(soon);
      stored.get(1).expireAt(Instant.now().minus(YEAR));
      stored.get(2).expireAt(Instant.now().minus(YEAR));

      first.restart();
      await("the certificate has expired", () -> Instant.now().isAfter(soon));
      second.restart();
      awaitRenewed(first, stored.get(0));
      awaitRenewed(second, stored.get(1));
      // One expired manager returns to a swarm that has a leader.
      third.restart();
      awaitRenewed(third, stored.get(2));

      // The two others keep a state in which they are a majority, and renew each other.
      stopAll(all);
      first.restart();
      var _ = first.node().init(first.initRequest(true));
      String removed = stored.get(2).load().nodeId();
      var _ =
          first
              .control()
              .removeNode(RemoveNodeRequest.newBuilder().setNodeId(removed).setForce(true).build());
      first.close();
      stored.get(1).expireAt(Instant.now().minus(YEAR));
      stored.get(2).expireAt(Instant.now().minus(YEAR));
      second.restart();
      third.restart();
      awaitRenewed(second, stored.get(1));
      awaitRenewed(third, stored.get(2));
      List<NodeIdentity> former = List.of(stored.get(1).load(), stored.get(2).load());
      first.restart();
      former.forEach(identity -> assertRefusedAsManager(identity, first));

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
