package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DockerVolumeStoreTest {
  /** The engine keeps the state "created" for a container that it could not start. */
  @Test
  void removalDeletesTheContainerOfATaskThatFailedToStart(@TempDir Path directory)
      throws Exception {
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address())) {
      docker.answer =
          request ->
              Optional.of(
                  Reply.ok(request.target().contains("created") ? "[{\"Id\":\"c1\"}]" : "[]"));

      new DockerVolumeStore(
              api,
              work -> {},
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty())
          .remove("data");

      assertEquals(
          List.of("/containers/c1?v=1", "/volumes/data"),
          docker.requests.stream()
              .filter(one -> one.is("DELETE", "/"))
              .map(Request::target)
              .toList());
    }
  }
}
