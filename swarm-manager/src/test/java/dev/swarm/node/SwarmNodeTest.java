package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.EmbeddedNodes.join;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.pki.Validity;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.InvalidUnlockKeyException;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.node.WorkerNode;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.Task;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SwarmNodeTest {
  private final EmbeddedNodes nodes;

  SwarmNodeTest(@TempDir Path directory) {
    nodes = new EmbeddedNodes(directory);
  }

  @AfterEach
  void closeNodes() {
    nodes.close();
  }

  @Test
  void workerAndManagerKeepWorkingAfterTheirFirstCertificatesExpire() throws Exception {
    SwarmNode manager =
        nodes.start(
            nodes.builder("manager").certificateValidity(Validity.of(Duration.ofSeconds(40))));
    manager.init(InitRequest.of("").withAvailability(NodeSpec.Availability.DRAIN));
    Engine engine = nodes.engine();
    WorkerNode worker = nodes.startWorker("worker", engine);
    String token = manager.client().joinTokens().worker();
    join(() -> worker.join(token, nodes.address("manager")), worker::status);
    String id = worker.id();
    List<Instant> firstExpiries = List.of(expiry("manager"), expiry("worker"));

    await(
        "the first certificates have expired",
        () -> firstExpiries.stream().allMatch(Instant.now()::isAfter));
    worker.close();
    WorkerNode restarted = nodes.startWorker("worker", engine);

    // The restart forces new handshakes, in which both sides need a valid certificate.
    assertEquals(NodePhase.MEMBER, restarted.phase());
    List<Task> tasks =
        manager.client().services().create(container("web", "nginx")).awaitRunning(TIMEOUT);
    assertEquals(List.of(id), tasks.stream().map(Task::getNodeId).toList());
  }

  private Instant expiry(String name) throws Exception {
    Path file = nodes.dataDir(name).resolve("swarm/certificates/swarm-node.crt");
    try (InputStream in = Files.newInputStream(file)) {
      var certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      return certificate.getNotAfter().toInstant();
    }
  }

  @Test
  void clientWorksOnlyWhileItsNodeIsAManager() throws Exception {
    SwarmClient first = nodes.initialized("first").client();
    SwarmNode second = nodes.start("second");
    join(() -> second.join(first.joinTokens().worker(), nodes.address("first")), second::status);
    SwarmClient client = second.client();
    assertThrows(NodeStateException.class, client::cluster);

    first.nodes().promote(second.id());
    await("the promoted node answers", () -> client.nodes().list().size() == 2);
    await("the node is a voter", () -> first.nodes().get(second.id()).hasManagerStatus());

    await("the demotion is accepted", () -> first.nodes().demote(second.id()) != null);
    await(
        "the Raft log is deleted",
        () -> !Files.exists(nodes.dataDir("second").resolve("swarm/manager")));
    assertThrows(NodeStateException.class, client::cluster);
  }

  @Test
  void initAfterAnInterruptedLeaveCreatesAnEmptySwarm() throws Exception {
    SwarmNode first = nodes.initialized("first");
    first.client().services().create(container("web", "nginx"));
    first.close();
    // A leave deletes the certificate first.
    Files.delete(nodes.dataDir("first").resolve("swarm/certificates/swarm-node.crt"));

    assertEquals(List.of(), nodes.initialized("first").client().services().list());
  }

  @Test
  void backupOfAnAutolockedSwarmRestoresServicesAndUnlockKey() throws Exception {
    SwarmNode first = nodes.start("first");
    first.init(InitRequest.of("").withAutoLock());
    first.client().services().create(container("web", "nginx"));
    String unlockKey = first.unlockKey();
    first.close();

    SwarmNode locked = nodes.start("first");
    assertEquals(NodePhase.LOCKED, locked.phase());
    assertThrows(
        InvalidUnlockKeyException.class, () -> locked.unlock("SWMKEY-1-" + "A".repeat(43)));
    locked.unlock(unlockKey);
    await("the manager is ready", () -> locked.status().controlAvailable());
    Backup backup = locked.backup();
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    backup.writeTo(file);
    locked.close();

    SwarmNode restored = nodes.start("restored");
    restored.restore(new ByteArrayInputStream(file.toByteArray()), backup.key(), "");
    assertEquals(1, restored.client().services().list().size());
    assertEquals(unlockKey, restored.unlockKey());
  }

  @Test
  void invalidInitRequestsChangeNothing() throws Exception {
    SwarmNode node = nodes.start("node");
    for (InitRequest request :
        List.of(
            InitRequest.of("0.0.0.0"),
            InitRequest.of("127.0.0.1:99999"),
            InitRequest.of("").withDataPath("", 80),
            InitRequest.of("").withAddressPools(List.of("10.0.0.0"), 24),
            InitRequest.of("").withAddressPools(List.of("10.0.0.0/25"), 24))) {
      assertThrows(InvalidRequestException.class, () -> node.init(request), request::toString);
      assertEquals(NodePhase.INACTIVE, node.phase());
      assertFalse(Files.exists(nodes.dataDir("node").resolve("swarm")));
    }
  }

  @Test
  void initOnAPortInUseLeavesTheNodeInactive() throws Exception {
    var _ = nodes.initialized("first");
    SwarmNode second = nodes.start(nodes.builder("second").listen(nodes.address("first")));

    assertThrows(SwarmException.class, () -> second.init(""));

    assertEquals(NodePhase.INACTIVE, second.phase());
    second.setDefaultAddresses(nodes.address("second"), "");
    assertEquals(second.init(""), second.id());
  }

  @Test
  void secondNodeOnTheSameDataDirectoryIsRejected() throws Exception {
    SwarmNode first = nodes.start("node");
    IOException refusal = assertThrows(IOException.class, () -> nodes.start("node"));
    assertTrue(
        String.valueOf(refusal.getMessage())
            .endsWith("start this node with a different data directory"));
    assertTrue(Reason.of(refusal).matches("another daemon uses .* a different --data-dir"));

    first.close();

    assertEquals(NodePhase.INACTIVE, nodes.start("node").phase());
  }

  @Test
  void operationsAreRejectedBeforeResumeAndAfterClose() throws Exception {
    SwarmNode node = nodes.builder("node").open();
    try (node) {
      assertThrows(NodeStateException.class, () -> node.init(""));
      node.resume();
      assertEquals(NodePhase.INACTIVE, node.phase());
    }

    assertEquals(NodePhase.CLOSED, node.phase());
    assertThrows(NodeStateException.class, () -> node.init(""));
    assertThrows(NodeStateException.class, node.client()::cluster);
    assertFalse(Files.exists(nodes.dataDir("node").resolve("swarm")));
  }

  @Test
  void closeEndsAPendingJoinAndTheNextStartContinuesIt() throws Exception {
    SwarmNode node = nodes.start("node");
    String token = "SWMTKN-1-" + "0".repeat(50) + "-" + "0".repeat(25);
    String noManager = nodes.address("absent");
    FutureTask<Void> joining = new FutureTask<>(() -> node.join(token, noManager), null);
    Thread.startVirtualThread(joining);
    await("the join is pending", () -> node.phase() == NodePhase.JOINING);

    node.close();

    ExecutionException ended = assertThrows(ExecutionException.class, joining::get);
    assertTrue(ended.getCause() instanceof UnavailableException, ended::toString);
    SwarmNode restarted = nodes.start("node");
    assertEquals(NodePhase.JOINING, restarted.phase());
    restarted.leave(false);
    assertEquals(NodePhase.INACTIVE, restarted.phase());
  }

  @Test
  void workerOnlyNodeRejectsAManagerTokenAndReportsAPromotion() throws Exception {
    SwarmClient swarm = nodes.initialized("manager").client();
    String address = nodes.address("manager");
    WorkerNode worker = nodes.startWorker("worker", nodes.engine());

    assertThrows(
        InvalidRequestException.class, () -> worker.join(swarm.joinTokens().manager(), address));
    assertEquals(NodePhase.INACTIVE, worker.phase());

    join(() -> worker.join(swarm.joinTokens().worker(), address), worker::status);
    swarm.nodes().promote(worker.id());
    await("the status names the problem", () -> worker.status().error().contains("demote"));
    swarm.nodes().demote(worker.id());
    await(
        "the node is active again", () -> worker.status().state() == LocalNodeStatus.State.ACTIVE);
  }
}
