package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.node.SwarmNode;
import dev.swarm.node.adopt.AdoptRequest;
import dev.swarm.node.adopt.Adoption;
import dev.swarm.node.adopt.AdoptionStatus.Phase;
import dev.swarm.testing.DockerDirectoryWriter;
import dev.swarm.testing.DockerStateBuilder;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.runtime.DockerRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Adoptions on a node that uses Docker Engine, whose client library only this module has. */
@Timeout(120)
class AdoptionWithEngineTest {
  private final Path root;
  private final Path from;
  private final DockerStateBuilder docker;

  AdoptionWithEngineTest(@TempDir Path directory) throws IOException {
    root = directory.toRealPath();
    from = root.resolve("docker/swarm");
    docker = new DockerStateBuilder(InProcessNodes.freeAddress());
  }

  private SwarmNode startNode() throws IOException {
    return SwarmNode.builder(root.resolve("node"))
        .docker(DockerRuntime.builder(root.resolve("d.sock")).build())
        .start();
  }

  private BrokenDockerEngine startEngine() throws IOException {
    return new BrokenDockerEngine(root.resolve("d.sock"), root.resolve("docker"));
  }

  private static AdoptRequest request(Path source) {
    return AdoptRequest.defaults().withFrom(source).withGrace(Duration.ZERO);
  }

  private static void assertNotAdopted(SwarmNode node, Path source, String cause) {
    Adoption adoption = node.adoption();
    assertTrue(adoption.check(request(source)).obstacles().toString().contains(cause));
    var error = assertThrows(ConflictException.class, () -> adoption.adopt(request(source)));
    assertTrue(String.valueOf(error.getMessage()).contains(cause), error.getMessage());
    assertEquals(Phase.NONE, adoption.status().phase());
    assertTrue(Files.exists(source));
  }

  @Test
  void copyIsNotAdoptedWhileTheEnginesDirectoryHoldsTheSameNode() throws IOException {
    Path copy = root.resolve("copy");
    DockerDirectoryWriter.of(docker.build()).write(from);
    DockerDirectoryWriter.of(docker.build()).write(copy);
    try (var _ = startEngine();
        SwarmNode node = startNode()) {
      assertNotAdopted(node, copy, from + " holds the same node");

      Files.move(from, root.resolve("moved"));
      assertEquals(List.of(), node.adoption().check(request(copy)).obstacles());
    }
  }

  @Test
  void revertThatCannotRemoveContainersCompletesOnceTheEngineIsStopped() throws IOException {
    DockerDirectoryWriter.of(docker.build()).write(from);
    try (SwarmNode node = startNode()) {
      Adoption adoption = node.adoption();
      adoption.adopt(request(from));
      Files.createDirectory(from); // as a restarted engine does
      assertFalse(adoption.previewRevert("").allowed());
      try (var _ = startEngine()) {
        var error = assertThrows(SwarmException.class, () -> adoption.revert(""));
        assertTrue(String.valueOf(error.getMessage()).contains("To skip"), error.getMessage());
      }
      assertTrue(adoption.previewRevert("").warnings().toString().contains("docker rm"));

      assertEquals(Phase.NONE, adoption.revert("").phase());

      assertTrue(Files.exists(from.resolve("raft")));
    }
  }

  @Test
  void workerIsNotAdoptedWithoutAnEngineOrOverlayNetworking() throws IOException {
    DockerDirectoryWriter.of(docker.worker("w1id", "w1").build()).asWorker("w1id").write(from);
    try (SwarmNode withoutEngine = SwarmNode.builder(root.resolve("bare")).start();
        SwarmNode withoutOverlays = startNode()) {
      assertNotAdopted(withoutEngine, from, "no container engine");
      assertNotAdopted(withoutOverlays, from, "without overlay networking");
    }
  }
}
