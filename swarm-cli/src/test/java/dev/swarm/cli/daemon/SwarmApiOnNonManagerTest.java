package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.NodeApiFixture.FORCE;
import static dev.swarm.cli.daemon.NodeApiFixture.INIT;
import static dev.swarm.cli.daemon.NodeApiFixture.JOIN;
import static dev.swarm.cli.daemon.NodeApiFixture.LEAVE;
import static dev.swarm.cli.daemon.NodeApiFixture.MANAGER_REQUESTS;
import static dev.swarm.cli.daemon.NodeApiFixture.UNLOCK;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.connection.DockerCommandHintRewriter;
import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.worker.api.LocalNodeStatus;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the Engine API's swarm requests on a node that is not a working manager, and that rejected
 * requests change nothing.
 *
 * @see SwarmApiOnManagerTest
 */
class SwarmApiOnNonManagerTest {
  private static final String OUTSIDE = "This node is not part of a swarm";
  private static final String JOIN_FIRST =
      DockerCommandHintRewriter.of(
          "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to"
              + " connect this node to swarm and try again.");
  private static final String WORKER =
      "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster"
          + " state. Please run this command on a manager node or promote the current node to a"
          + " manager.";
  private static final String JOINING =
      "This node is not a swarm manager. It is still joining a swarm";
  private static final String MEMBER = "This node is already part of a swarm.";
  private static final String LOCKED =
      "Swarm is encrypted and needs to be unlocked before it can be used.";
  private static final String BROKEN =
      "This node is not a swarm manager. this node's certificate cannot be used";

  @TempDir Path disk;

  private static Map<String, String> table(String ofManagers) {
    Map<String, String> table = new LinkedHashMap<>();
    MANAGER_REQUESTS.forEach(command -> table.put(command, "503 " + ofManagers));
    table.put("GET /swarm/health", "503 " + ofManagers);
    table.put("POST /swarm/backup", "503 " + ofManagers);
    table.put("GET /swarm/restore", "503 " + ofManagers);
    return table;
  }

  @Test
  void nodeOutsideASwarmRejectsSwarmRequests() throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk);
        NodeApiFixture node = new NodeApiFixture(nodes.node("inactive"))) {
      Map<String, String> table = table(JOIN_FIRST);
      table.put(LEAVE, "503 " + OUTSIDE);
      table.put(LEAVE + "?force=true", "503 " + OUTSIDE);
      table.put(UNLOCK, "503 " + JOIN_FIRST);
      node.assertRejects(table);
    }
  }

  @Test
  void joiningNodeRejectsSwarmRequestsButCanLeave() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode testNode = nodes.node("pending");
      testNode.startJoinToUnreachableManager();
      try (NodeApiFixture node = new NodeApiFixture(testNode)) {
        Map<String, String> table = table(JOINING);
        table.put(INIT, "503 " + MEMBER);
        table.put(FORCE, "503 " + JOINING);
        table.remove(JOIN); // it would replace the pending join
        table.put(UNLOCK, "503 " + JOINING);
        InProcessNodes.await(
            "it says why", () -> testNode.node().status().error().contains("cannot be reached"));
        node.assertRejects(table);
        assertEquals("", node.errorOf(LEAVE));
        assertEquals(LocalNodeStatus.inactive(), testNode.node().status());
        assertEquals(List.of(), node.files());
      }
    }
  }

  @Test
  void workerRejectsManagerRequestsButCanLeave() throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode testNode = nodes.joined("worker", nodes.initialized("manager"), NodeRole.WORKER);
      try (NodeApiFixture node = new NodeApiFixture(testNode)) {
        Map<String, String> table = table(WORKER);
        table.put(INIT, "503 " + MEMBER);
        table.put(FORCE, "503 " + WORKER);
        table.put(JOIN, "503 " + MEMBER);
        table.put(UNLOCK, "503 " + WORKER);
        node.assertRejects(table);
        assertEquals("", node.errorOf(LEAVE));
        assertEquals(LocalNodeStatus.inactive(), testNode.node().status());
      }
    }
  }

  @Test
  void lockedManagerRejectsRequestsUntilUnlocked() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode testNode = nodes.node("locked");
      String id = testNode.init();
      testNode.enableAutolock();
      String key = testNode.node().unlockKey();
      testNode.restart();
      try (NodeApiFixture node = new NodeApiFixture(testNode)) {
        Map<String, String> table = table(LOCKED);
        table.put(INIT, "503 " + MEMBER);
        table.put(FORCE, "503 " + LOCKED);
        table.put(JOIN, "503 " + MEMBER);
        table.put(UNLOCK, "401 swarm could not be unlocked: invalid key provided");
        table.put("POST /swarm/unlock {\"UnlockKey\":\"nonsense\"}", "400 ");
        table.put(LEAVE, "503 Swarm is encrypted and locked.");
        node.assertRejects(table);

        assertEquals("", node.errorOf("POST /swarm/unlock {\"UnlockKey\":\"" + key + "\"}"));
        assertEquals("", node.errorOf("GET /nodes"));
        // --force-new-cluster also works with encrypted keys.
        assertEquals("", node.errorOf(FORCE));
        assertEquals("", node.errorOf("GET /nodes"));
        assertEquals(id, testNode.id());
        assertEquals(key, testNode.node().unlockKey());
      }
      testNode.restart();
      assertEquals(LocalNodeStatus.State.LOCKED, testNode.node().status().state());
      testNode.node().leave(true);
      assertEquals(LocalNodeStatus.inactive(), testNode.node().status());
    }
  }

  @Test
  void nodeWithCorruptCertificateAllowsOnlyForcedLeave() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode testNode = nodes.initialized("broken");
      testNode.close();
      Files.writeString(testNode.dataDir.resolve("swarm/certificates/swarm-node.crt"), "nonsense");
      testNode.restart();
      try (NodeApiFixture node = new NodeApiFixture(testNode)) {
        Map<String, String> table = table(BROKEN);
        table.put(INIT, "503 " + MEMBER);
        table.put(FORCE, "503 " + BROKEN);
        table.put(JOIN, "503 " + MEMBER);
        table.put(UNLOCK, "503 " + BROKEN);
        table.put(LEAVE, "503 this node's certificate cannot be used");
        node.assertRejects(table);
        assertEquals("", node.errorOf(LEAVE + "?force=true"));
        assertEquals(LocalNodeStatus.inactive(), testNode.node().status());
      }
    }
  }

  /** As on Docker Engine, so that a script can always pass the flag. */
  @Test
  void forceNewClusterOutsideASwarmIsAnOrdinaryInit() throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk);
        NodeApiFixture node = new NodeApiFixture(nodes.node("fresh"))) {
      assertEquals("", node.errorOf(FORCE));
      assertEquals("", node.errorOf("GET /nodes"));
    }
  }
}
