package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerStateWatcherTest {
  private static final String CONTAINER =
      """
      {"Id": "c1", "State": {"Running": %s, "ExitCode": 1, "Health": {}}, "Mounts": [{"RW": %s}]}
      """;

  @TempDir Path directory;

  @Test
  void actionRunsAfterEachInspectionUntilTheWaitEnds() throws IOException {
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address());
        ContainerStateWatcher watcher = watcher(api, false)) {
      docker.answer = request -> Optional.of(Reply.ok(CONTAINER.formatted(true, false)));
      AtomicInteger runs = new AtomicInteger();
      CompletableFuture<InspectedContainer> exit =
          watcher.until(
              Task.getDefaultInstance(),
              "c1",
              container -> !container.isRunning(),
              _ -> runs.incrementAndGet());
      watcher.checkAll();
      assertEquals(2, runs.get());

      docker.answer = request -> Optional.of(Reply.ok(CONTAINER.formatted(false, false)));
      watcher.checkAll();

      assertTrue(exit.isDone());
      assertEquals(2, runs.get());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "docker restart, 15, false, false, true, false",
    "docker stop, 15, false, false, false, true",
    "docker kill, 9, false, false, true, true",
    "docker kill with a volume, 9, true, false, false, true",
    "docker restart -s KILL with a volume, 9, true, false, true, false",
    "the node's own stop, 15, true, true, true, true"
  })
  void exitEndsTheWaitUnlessItIsPartOfARestart(
      String command,
      String signal,
      boolean writes,
      boolean ownStop,
      boolean runsLater,
      boolean ends)
      throws IOException {
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address());
        ContainerStateWatcher watcher = watcher(api, ownStop)) {
      Iterator<Boolean> running = List.of(true, false, runsLater).iterator();
      docker.answer = request -> Optional.of(Reply.ok(CONTAINER.formatted(running.next(), writes)));
      CompletableFuture<InspectedContainer> exit =
          watcher.until(Task.getDefaultInstance(), "c1", container -> !container.isRunning());

      watcher.changed(event("kill", Map.of("signal", signal)));
      watcher.changed(event("die", Map.of("exitCode", "1")));

      assertEquals(ends, exit.isDone(), command);
    }
  }

  private static JsonNode event(String action, Map<String, String> attributes) {
    return EngineApi.JSON.valueToTree(
        Map.of("Action", action, "Actor", Map.of("ID", "c1", "Attributes", attributes)));
  }

  private static ContainerStateWatcher watcher(EngineApi api, boolean isStopping) {
    return new ContainerStateWatcher(
        api,
        new TaskContainerClient(api),
        new EngineAvailability(new VirtualTime()),
        Runnable::run,
        _ -> isStopping,
        (task, container) -> {});
  }
}
