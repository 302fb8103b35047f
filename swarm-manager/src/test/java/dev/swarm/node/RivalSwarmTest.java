package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.core.net.HostPort;
import dev.swarm.host.FileTrees;
import dev.swarm.testing.TestSuite;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.NodeRole;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two swarms with one ID, after a forced new cluster or a restore. Neither may delete a log. */
class RivalSwarmTest {
  private static final String WRITE = "only-in-one-log";

  private final EmbeddedNodes nodes;

  RivalSwarmTest(@TempDir Path directory) {
    nodes = new EmbeddedNodes(directory);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void twoForcedClustersDoNotDemoteEachOther() throws IOException {
    SwarmNode first = nodes.initialized("a");
    SwarmNode second = joinManager("b", first);
    second.close();
    force(first, "a");
    write(first);
    first.close();
    second = nodes.start("b");
    force(second, "b");

    assertRefusesRival(nodes.start("a"), second, "b");
  }

  @Test
  void forcedNodeIgnoresItsDemotionByTheFormerManagers() throws Exception {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    SwarmNode forced = nodes.initialized("a");
    List.of(joinManager("b", forced), joinManager("c", forced)).forEach(SwarmNode::close);
    force(forced, "a");
    write(forced);
    String id = forced.id();
    forced.close();
    SwarmNode former = nodes.start("b");
    nodes.start("c");
    await("it is demoted there", () -> former.client().nodes().demote(id) != null);
    await("it is a worker there", () -> role(former, id) == NodeRole.WORKER);

    // The node still lists a former manager, and its own manager cannot start at first.
    var files = new NodeDirectory(nodes.dataDir("a"), new SecureRandom());
    files.store(files.state().orElseThrow().knowing(HostPort.manager(nodes.address("b"))));
    int port = HostPort.manager(nodes.address("a")).port();
    SwarmNode returned;
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      returned = nodes.start("a");
      assertRefused(returned, former, "b");
    }

    awaitWrite(returned);
    assertRefusesRival(returned, former, "b");
  }

  @Test
  void formerManagerQuarantinesItsLogAndALaterDemotionDeletesTheNewOne() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    SwarmNode forced = nodes.initialized("a");
    joinManager("b", forced).close();
    force(forced, "a");

    SwarmNode former = nodes.start("b");
    awaitQuarantine("b");

    FileTrees.delete(quarantine("b"));
    await("it is promoted", () -> forced.client().nodes().promote("b") != null);
    await("it votes", () -> former.manager().orElseThrow().isReady());
    await("it is demoted", () -> forced.client().nodes().demote("b") != null);
    await("its log is gone", () -> !Files.exists(nodes.dataDir("b").resolve("swarm/manager")));
    assertFalse(Files.exists(quarantine("b")));
  }

  @Test
  void managerThatIsPromotedAgainWhileOffQuarantinesItsLog() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    SwarmNode forced = nodes.initialized("a");
    SwarmNode off = joinManager("b", forced);
    String id = off.id();
    off.close();
    force(forced, "a");
    write(forced);
    await("it is promoted", () -> forced.client().nodes().promote(id) != null);
    await("it has the role", () -> role(forced, id) == NodeRole.MANAGER);

    SwarmNode former = nodes.start("b");

    awaitQuarantine("b");
    awaitWrite(former);
  }

  @Test
  void writesAfterABackupSurviveTheReadmissionToItsRestore() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    SwarmNode lost = nodes.initialized("a");
    SwarmNode former = joinManager("b", lost);
    Backup backup = lost.backup();
    var file = new ByteArrayOutputStream();
    backup.writeTo(file);
    write(lost);
    former.close();
    lost.close();
    FileTrees.delete(nodes.dataDir("a"));
    SwarmNode restored = nodes.start("a");
    restored.restore(
        new ByteArrayInputStream(file.toByteArray()), backup.key(), nodes.address("a"));

    former = nodes.start("b");
    var _ = restored.client().nodes().readmit(former.id());
    awaitQuarantine("b");

    former.close();
    restored.close();
    Path current = nodes.dataDir("b").resolve("swarm");
    FileTrees.delete(current);
    Files.move(quarantine("b").resolve("former-manager"), current);
    SwarmNode recovered = nodes.start("b");
    force(recovered, "b");
    awaitWrite(recovered);
  }

  private SwarmNode joinManager(String name, SwarmNode leader) throws IOException {
    SwarmNode node = nodes.start(name);
    String token = leader.client().joinTokens().manager();
    EmbeddedNodes.join(() -> node.join(token, nodes.address("a")), node::status);
    return node;
  }

  private void force(SwarmNode node, String name) {
    node.init(InitRequest.of(nodes.address(name)).withForceNewCluster());
  }

  private static NodeRole role(SwarmNode manager, String id) {
    return manager.client().nodes().get(id).getRole();
  }

  private static void write(SwarmNode manager) {
    var _ = manager.client().configs().create(WRITE, new byte[] {1});
  }

  private static void awaitWrite(SwarmNode manager) {
    await("the write is there", () -> manager.client().configs().list().size() == 1);
  }

  private void assertRefusesRival(SwarmNode node, SwarmNode rival, String rivalName) {
    awaitWrite(node);
    assertRefused(node, rival, rivalName);
    assertTrue(node.isManager());
    assertEquals(1, node.client().configs().list().size());
  }

  private void assertRefused(SwarmNode node, SwarmNode rival, String rivalName) {
    String token = rival.client().nodes().readmit(node.id());
    var refusal =
        assertThrows(
            SwarmException.class, () -> node.rejoin(List.of(nodes.address(rivalName)), token));
    assertTrue(String.valueOf(refusal.getMessage()).contains("Raft log"), refusal::getMessage);
  }

  private Path quarantine(String name) {
    return nodes.dataDir(name).resolve("quarantine");
  }

  private void awaitQuarantine(String name) {
    Path log = quarantine(name).resolve("former-manager/manager/raft");
    await("the former log is quarantined", () -> Files.isDirectory(log));
  }
}
