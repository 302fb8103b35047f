package dev.swarm.worker.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.Interruption;
import dev.swarm.worker.engine.docker.FakeDocker.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code DockerEngineIT} has the cases that a real engine can show. */
@EnabledOnOs(OS.LINUX)
final class InterruptionDetectorTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "2999, overlay, false, 255, ENGINE_SHUTDOWN",
    "2999, overlay, false, 256,",
    "2999, overlay, true, 0,",
    "2999, podman, false, 0,",
    "2001, overlay, false, 256, HOST_SHUTDOWN",
    "2001, podman, false, 0, HOST_SHUTDOWN"
  })
  void exitWithoutAnEventIsAnInterruptionOnlyIfNothingElseExplainsIt(
      int year,
      String driver,
      boolean liveRestore,
      int otherEvents,
      @Nullable Interruption expected)
      throws IOException {
    String info =
        "{\"SystemTime\":\"2999-06-01T00:00:00+02:00\",\"LiveRestoreEnabled\":%b,\"Plugins\":{\"Network\":[\"%s\"]}}"
            .formatted(liveRestore, driver);
    String events = "{\"Action\":\"die\",\"Actor\":{\"ID\":\"other\"}}\n".repeat(otherEvents);
    ObjectNode container = EngineApi.JSON.createObjectNode().put("Id", "c1");
    container
        .putObject("State")
        .put("Status", "exited")
        .put("FinishedAt", year + "-01-01T00:00:00Z");
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address())) {
      docker.hasEvents = false;
      docker.answer = request -> Optional.of(Reply.ok(request.is("GET", "/info") ? info : events));

      assertEquals(
          Optional.ofNullable(expected),
          new InterruptionDetector(api).explain(new InspectedContainer(container)).interruption());
    }
  }
}
