package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.NodeApiFixture.FORCE;
import static dev.swarm.cli.daemon.NodeApiFixture.INIT;
import static dev.swarm.cli.daemon.NodeApiFixture.JOIN;
import static dev.swarm.cli.daemon.NodeApiFixture.LEAVE;
import static dev.swarm.cli.daemon.NodeApiFixture.MANAGER_REQUESTS;
import static dev.swarm.cli.daemon.NodeApiFixture.UNLOCK;
import static dev.swarm.cli.daemon.NodeApiFixture.forced;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.worker.api.LocalNodeStatus;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the Engine API's swarm requests on a manager, with and without a quorum.
 *
 * @see SwarmApiOnNonManagerTest
 */
class SwarmApiOnManagerTest {
  private static final String MEMBER = "This node is already part of a swarm.";
  private static final String NO_LEADER = "The swarm does not have a leader.";
  private static final String STALE = "update out of sequence";

  @TempDir Path disk;

  private static Map<String, String> alwaysRejected() {
    Map<String, String> table = new LinkedHashMap<>();
    table.put(INIT, "503 " + MEMBER);
    table.put(JOIN, "503 " + MEMBER);
    table.put(UNLOCK, "409 swarm is not locked");
    table.put(LEAVE, "503 You are attempting to leave the swarm on a node that is participating");
    table.put(FORCE.replace("0.0.0.0:2377", "nonsense:x"), "400 invalid ListenAddr");
    table.put(FORCE.replace("0.0.0.0:2377", ""), "400 invalid ListenAddr");
    table.put(forced("\"AdvertiseAddr\":\"0.0.0.0:2377\""), "400 ");
    table.put(forced("\"DataPathPort\":80"), "400 ");
    table.put(forced("\"DefaultAddrPool\":[\"nonsense\"]"), "400 ");
    table.put(forced("\"DefaultAddrPool\":[\"10.0.0.0/8\"],\"SubnetSize\":4"), "400 ");
    table.put(forced("\"Spec\":{\"Name\":\"other\"}"), "400 swarm spec must be named");
    table.put(forced("\"Spec\":{\"CAConfig\":{\"NodeCertExpiry\":1}}"), "400 ");
    table.put(
        forced("\"Spec\":{\"CAConfig\":{\"SigningCACert\":\"x\"}}"),
        "400 cannot initialize a swarm with a supplied root CA");
    table.put(forced("\"Spec\":{\"Dispatcher\":{\"HeartbeatPeriod\":-1}}"), "400 ");
    return table;
  }

  @Test
  void invalidSwarmRequestsAreRejectedAndLeaveTheClusterUnchanged() throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode testNode = nodes.initialized("manager");
      try (NodeApiFixture node = new NodeApiFixture(testNode)) {
        Map<String, String> table = alwaysRejected();
        table.put("POST /swarm/update?version=1 {\"Name\":\"other\"}", "400 swarm spec must be");
        for (String rotation :
            new String[] {"", "WorkerToken", "ManagerToken", "ManagerUnlockKey"}) {
          String query = rotation.isEmpty() ? "" : "&rotate" + rotation + "=true";
          table.put("POST /swarm/update?version=99999" + query + " {}", "500 " + STALE);
        }
        table.put(
            "POST /swarm/update?version=99999 {\"CAConfig\":{\"ForceRotate\":1}}", "500 " + STALE);
        Cluster before = testNode.cluster();
        node.assertRejects(table);
        assertEquals(before.getSpec(), testNode.cluster().getSpec());
        assertEquals(before.getRootCa(), testNode.cluster().getRootCa());
      }
    }
  }

  @Test
  void managerAcceptsReadsTokenRotationAndForcedLeave() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode testNode = nodes.initialized("manager");
      try (NodeApiFixture node = new NodeApiFixture(testNode)) {
        for (String read : MANAGER_REQUESTS) {
          if (read.startsWith("GET") && !read.endsWith("self")) {
            assertEquals("", node.errorOf(read), read);
          }
        }
        var tokens = testNode.cluster().getRootCa().getJoinTokens();
        assertEquals("", node.updateCluster("&rotateWorkerToken=true", "{}"));
        var worker = testNode.cluster().getRootCa().getJoinTokens();
        assertNotEquals(tokens.getWorker(), worker.getWorker());
        assertEquals(tokens.getManager(), worker.getManager());
        assertEquals("", node.updateCluster("&rotateManagerToken=true", "{}"));
        var manager = testNode.cluster().getRootCa().getJoinTokens();
        assertEquals(worker.getWorker(), manager.getWorker());
        assertNotEquals(worker.getManager(), manager.getManager());

        assertEquals("", node.updateCluster("&rotateManagerUnlockKey=true", "{}"));
        assertEquals("", testNode.node().unlockKey(), "managers that are not locked have none");
        assertEquals(
            "", node.updateCluster("", "{\"EncryptionConfig\":{\"AutoLockManagers\":true}}"));
        String key = testNode.node().unlockKey();
        assertEquals("", node.updateCluster("&rotateManagerUnlockKey=true", "{}"));
        assertNotEquals(key, testNode.node().unlockKey());
        assertFalse(testNode.node().unlockKey().isEmpty());

        var root = testNode.cluster().getRootCa().getCaCert();
        assertEquals("", node.updateCluster("", "{\"CAConfig\":{\"ForceRotate\":1}}"));
        InProcessNodes.await(
            "the root is another", () -> !testNode.cluster().getRootCa().getCaCert().equals(root));
        assertEquals("", node.errorOf(LEAVE + "?force=true"));
        assertEquals(LocalNodeStatus.inactive(), testNode.node().status());
      }
    }
  }

  /** The request is allowed even on a working leader. */
  @Test
  void forceNewClusterOnTheLeaderAppliesAllOptionsAndKeepsWorkers() throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode testNode = nodes.initialized("manager");
      TestNode other = nodes.joined("other", testNode, NodeRole.WORKER);
      String id = testNode.id();
      try (NodeApiFixture node = new NodeApiFixture(testNode)) {
        forcedWithEverything(node, testNode.address());
        assertEquals(id, testNode.id());
        var state = testNode.node().manager().orElseThrow().requests().snapshot();
        assertNotEquals("", BackupCatalog.plan(state).getForkId());
        InProcessNodes.await("its worker finds back", () -> isReady(testNode, other));
      }
    }
  }

  private static boolean isReady(TestNode asked, TestNode node) {
    return asked.node(node).getStatus().getState() == docker.swarmkit.v1.NodeStatus.State.READY;
  }

  @Test
  void withoutQuorumRequestsFailUntilForceNewCluster() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode testNode = nodes.initialized("survivor");
      TestNode lost = nodes.joined("lost", testNode, NodeRole.MANAGER);
      InProcessNodes.await("both manage", () -> testNode.hasManager(lost));
      String lostId = lost.id();
      lost.close();
      try (NodeApiFixture node = new NodeApiFixture(testNode)) {
        InProcessNodes.await("nobody leads", () -> node.errorOf("GET /nodes").contains(NO_LEADER));
        node.assertRejects(alwaysRejected());
        InProcessNodes.await(
            "the error names the lost manager",
            () -> node.errorOf("GET /nodes").endsWith("This manager has no contact with lost."));
        Map<String, String> table = new LinkedHashMap<>();
        MANAGER_REQUESTS.forEach(command -> table.put(command, "503 " + NO_LEADER));
        node.assertRejectsConcurrently(table);

        forcedWithEverything(node, InProcessNodes.freeAddress());
        var listed = testNode.nodes().stream().filter(n -> n.getId().equals(lostId)).findFirst();
        assertEquals(NodeRole.WORKER, listed.orElseThrow().getSpec().getDesiredRole());
      }
    }
  }

  @Test
  void managerWithoutQuorumCanLeaveWithForce() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode testNode = nodes.initialized("survivor");
      TestNode lost = nodes.joined("lost", testNode, NodeRole.MANAGER);
      InProcessNodes.await("both manage", () -> testNode.hasManager(lost));
      lost.close();
      try (NodeApiFixture node = new NodeApiFixture(testNode)) {
        InProcessNodes.await("nobody leads", () -> node.errorOf("GET /nodes").contains(NO_LEADER));
        assertEquals("", node.errorOf(LEAVE + "?force=true"));
        assertEquals(LocalNodeStatus.inactive(), testNode.node().status());
        assertEquals("", node.errorOf(FORCE), "outside it is an ordinary init");
      }
    }
  }

  private static void forcedWithEverything(NodeApiFixture node, String address) throws IOException {
    TestNode testNode = node.one;
    String request =
        forced(
            """
            "ListenAddr":"%1$s", "AdvertiseAddr":"%1$s", "DataPathAddr":"", "DataPathPort":7777,
            "DefaultAddrPool":["10.77.0.0/16"], "SubnetSize":25,
            "AutoLockManagers":true, "Availability":"drain",
            "Spec":{
              "Orchestration":{"TaskHistoryRetentionLimit":2},
              "Raft":{"SnapshotInterval":4321, "LogEntriesForSlowFollowers":321},
              "Dispatcher":{"HeartbeatPeriod":7000000000},
              "CAConfig":{"NodeCertExpiry":7200000000000},
              "TaskDefaults":{"LogDriver":{"Name":"none"}},
              "Labels":{"forced":"yes"}}
            """
                .formatted(address)
                .replace("\n", " "));
    assertEquals("", node.errorOf(request));
    Cluster cluster = testNode.cluster();
    var spec = cluster.getSpec();
    assertEquals(2, spec.getOrchestration().getTaskHistoryRetentionLimit());
    assertEquals(4321, spec.getRaft().getSnapshotInterval());
    assertEquals(321, spec.getRaft().getLogEntriesForSlowFollowers());
    assertEquals(7, spec.getDispatcher().getHeartbeatPeriod().getSeconds());
    assertEquals(7200, spec.getCaConfig().getNodeCertExpiry().getSeconds());
    assertEquals("none", spec.getTaskDefaults().getLogDriver().getName());
    assertEquals(
        Map.of("forced", "yes", DataPathEncryption.LABEL, "private-only"),
        spec.getAnnotations().getLabelsMap());
    assertTrue(spec.getEncryptionConfig().getAutoLockManagers());
    assertFalse(testNode.node().unlockKey().isEmpty());
    assertEquals("10.77.0.0/16", cluster.getDefaultAddressPool(0));
    assertEquals(25, cluster.getSubnetSize());
    assertEquals(7777, cluster.getVXLANUDPPort());
    assertEquals(address, testNode.node(testNode).getManagerStatus().getAddr());
    assertEquals(NodeSpec.Availability.DRAIN, testNode.node(testNode).getSpec().getAvailability());
  }
}
