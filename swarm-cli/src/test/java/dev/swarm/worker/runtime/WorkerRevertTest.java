package dev.swarm.worker.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.FakeDaemon.Request;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.adopt.AdoptRequest;
import dev.swarm.node.adopt.Adoption;
import dev.swarm.node.adopt.AdoptionStatus.Phase;
import dev.swarm.testing.DockerDirectoryWriter;
import dev.swarm.testing.DockerStateBuilder;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.SimpleEngine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reverts an adopted worker whose engine is a fake and whose manager never answers. */
class WorkerRevertTest {
  private static final String WORKER_ID = "dockerworker0000000000001";
  private static final String REMOVAL = "/networks/overlay";

  private final ServerSocket manager = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
  private final Path root;
  private final Path from;
  private final SwarmNode node;
  private final Adoption adoption;
  private volatile boolean removalFails;
  private volatile String swarmState = "inactive";

  WorkerRevertTest(@TempDir Path directory) throws IOException {
    root = directory.toRealPath();
    from = root.resolve("docker/swarm");
    writeWorkerOfANewSwarm(from);
    // A node with Docker Engine is converted only with overlay networking, which needs root.
    try (Engine standIn = SimpleEngine.of("container", _ -> {});
        SwarmNode first = SwarmNode.builder(root.resolve("data")).engine(standIn).start()) {
      first.adoption().adopt(AdoptRequest.defaults().withFrom(from));
      assertThrows(
          ConflictException.class, first.adoption()::finish, "the node has not registered");
    }
    DockerRuntime docker = DockerRuntime.builder(root.resolve("swarm.sock")).build();
    node = SwarmNode.builder(root.resolve("data")).docker(docker).start();
    adoption = node.adoption();
  }

  @AfterEach
  void close() throws IOException {
    manager.close();
    node.close();
  }

  private void writeWorkerOfANewSwarm(Path directory) throws IOException {
    var docker = new DockerStateBuilder("127.0.0.1:" + manager.getLocalPort());
    DockerDirectoryWriter.of(docker.build()).asWorker(WORKER_ID).write(directory);
  }

  private String answer(Request request) {
    if (request.path().endsWith("/info")) {
      return FakeDaemon.ok("{'Swarm':{'LocalNodeState':'%s'}}".formatted(swarmState));
    }
    if (request.path().equals(REMOVAL) && removalFails) {
      return FakeDaemon.error(500, "device is busy");
    }
    return FakeDaemon.ok(
        request.path().startsWith("/networks?")
            ? "[{'Id':'overlay','Name':'back','Driver':'swarm'}]"
            : "[]");
  }

  private static List<String> deletions(FakeDaemon engine) {
    return engine.requests().stream()
        .filter(request -> request.method().equals("DELETE"))
        .map(Request::path)
        .toList();
  }

  private void assertFails(Class<? extends SwarmException> type, String cause) {
    SwarmException error = assertThrows(type, () -> adoption.revert(""));
    assertTrue(String.valueOf(error.getMessage()).contains(cause), error.getMessage());
    assertFalse(Files.exists(from.resolve("certificates")));
  }

  private void assertReverts() {
    assertEquals(Phase.NONE, adoption.revert("").phase());
    assertEquals(NodePhase.INACTIVE, node.phase());
    assertTrue(Files.exists(from.resolve("certificates")));
  }

  @Test
  void restartedWorkerThatNeverRegisteredKeepsTheWayBack() {
    assertThrows(ConflictException.class, adoption::finish);
    assertReverts();
  }

  @Test
  void revertNeedsNoEngineIfTheEngineHasNotRunSinceTheAdoption() {
    assertReverts();
  }

  @Test
  void dockersDirectoryReturnsOnlyAfterTheEngineHasRemovedThisNodesNetworks() throws IOException {
    Files.createDirectory(from);
    assertFails(ConflictException.class, "Docker Engine does not respond");
    assertEquals(NodePhase.MEMBER, node.phase());

    removalFails = true;
    try (FakeDaemon engine = new FakeDaemon(root, this::answer)) {
      assertFails(SwarmException.class, "device is busy");
      assertEquals(Phase.REVERTING, adoption.status().phase());

      removalFails = false;
      assertReverts();
      assertEquals(List.of(REMOVAL, REMOVAL), deletions(engine));
    }
  }

  @Test
  void engineThatIsBackInTheSwarmIsLeftAlone() throws IOException {
    Files.move(from.resolveSibling("swarm.adopted"), from);
    swarmState = "active";

    try (FakeDaemon engine = new FakeDaemon(root, this::answer)) {
      assertReverts();
      assertEquals(List.of(), deletions(engine));
    }
  }

  @Test
  void certificateFromAnotherRootPreventsTheRevert() throws IOException {
    String certificate = "certificates/swarm-node.crt";
    writeWorkerOfANewSwarm(root.resolve("rotated"));
    Files.copy(
        root.resolve("rotated").resolve(certificate),
        root.resolve("data/swarm").resolve(certificate),
        StandardCopyOption.REPLACE_EXISTING);

    assertFails(ConflictException.class, "root CA has been rotated");
  }
}
