package dev.swarm.manager.adopt;

import static dev.swarm.testing.RecordedDockerDirectory.ENGINE_28_5_LOCKED;
import static dev.swarm.testing.RecordedDockerDirectory.WORKER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.manager.adopt.DockerDirectory.KnownManager;
import dev.swarm.testing.DockerDirectoryWriter;
import dev.swarm.testing.DockerStateBuilder;
import dev.swarm.testing.RecordedDockerDirectory;
import docker.swarmkit.v1.Meta;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordedDockerDirectoryTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({"ENGINE_20_10, 10.88.0.1:2377", "ENGINE_28_5_LOCKED, 10.88.0.2:2377"})
  void stateMatchesTheEngineApiAndNoFileChanges(RecordedDockerDirectory recorded, String address)
      throws Exception {
    recorded.copyTo(dir);
    List<String> before = fileVersions();

    DockerDirectory directory = DockerDirectory.open(dir);
    DockerState state = directory.readState(recorded.unlockKey());

    assertEquals(recorded.unlockKey().isPresent(), directory.isLocked());
    assertEquals(
        recorded.apiObjects().stream().sorted().toList(),
        DockerDirectoryWriter.objectsOf(state).stream()
            .flatMap(RecordedDockerDirectoryTest::asListedByTheApi)
            .sorted()
            .toList());
    assertEquals(
        List.of(directory.identity().nodeId() + " " + address),
        state.members().stream().map(member -> member.nodeId() + " " + member.address()).toList());
    assertEquals(
        "not a real password", state.secrets().getFirst().getSpec().getData().toStringUtf8());
    assertEquals("0.0.0.0:2377", directory.settings().listenAddr());
    assertEquals(before, fileVersions());
  }

  @Test
  void demotedManagerIsAWorkerThatKnowsTheRemainingManager(@TempDir Path other) throws Exception {
    DockerDirectory worker = DockerDirectory.open(WORKER.copyTo(dir));
    DockerDirectory manager = DockerDirectory.open(ENGINE_28_5_LOCKED.copyTo(other));

    assertEquals(NodeRole.WORKER, worker.workerIdentity().role());
    assertEquals(manager.identity().clusterId(), worker.workerIdentity().clusterId());
    assertEquals(
        List.of(new KnownManager(manager.identity().nodeId(), "10.88.0.2:2377")),
        worker.knownManagers());
  }

  /** The API omits the predefined networks and the versions of networks. */
  private static Stream<String> asListedByTheApi(Message object) {
    var type = object.getDescriptorForType();
    String name = type.getName() + " " + DockerStateBuilder.idOf(object);
    if (object instanceof Network network) {
      return network.getSpec().getAnnotations().containsLabels("com.docker.swarm.predefined")
          ? Stream.of()
          : Stream.of(name);
    }
    Meta meta = (Meta) object.getField(type.findFieldByName("meta"));
    return Stream.of(name + " " + meta.getVersion().getIndex());
  }

  private List<String> fileVersions() throws IOException {
    List<String> versions = new ArrayList<>();
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.sorted().toList()) {
        versions.add(file + " " + Files.getLastModifiedTime(file));
      }
    }
    return versions;
  }
}
