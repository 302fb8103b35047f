package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.engine.support.BackupTools.DisturbedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Containers start and exit around a backup's pause. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WriterPauseTest {
  private static final String PING = "HTTP/1.0 200 OK\n";
  private static final Duration LIMIT = Duration.ofMinutes(5);

  @TempDir Path directory = Path.of("");
  private final Map<String, String> states =
      new ConcurrentHashMap<>(Map.of("db", "running", "job", "running", "old", "exited"));

  /** Runs after the writers were listed, and before they are paused. */
  private volatile Runnable beforePause = () -> {};

  private volatile boolean runtimeRefusesJob;

  private Optional<Reply> answer(FakeDocker.Request request) {
    String target = request.target().replaceAll("^/containers/|\\?.*", "");
    String body = "{}";
    switch (target) {
      case "json" ->
          body =
              states.entrySet().stream()
                  .filter(
                      one -> request.target().contains("all=1") || !one.getValue().equals("exited"))
                  .map(one ->
                      "{'Id':'%s','State':'%s','Mounts':[{'Name':'data','RW':true}]}"
                          .formatted(one.getKey(), one.getValue()))
                  .collect(Collectors.joining(",", "[", "]"));
      case "create" -> body = "{'Id':'helper'}";
      case "helper/attach" -> body = "\1\0\0\0\0\0\0" + (char) PING.length() + PING;
      case "helper/start" -> beforePause.run();
      default -> {
        if (target.matches("(db|job)/.*")) {
          return Optional.of(answer(target.split("/", -1)[0], target.split("/", -1)[1]));
        }
      }
    }
    return Optional.of(Reply.ok(body.replace('\'', '"')));
  }

  private Reply answer(String id, String operation) {
    String state = states.get(id);
    if (state == null) {
      return new Reply(404, "No such container: " + id);
    }
    return switch (operation) {
      case "pause" -> {
        if (runtimeRefusesJob && id.equals("job")) {
          yield new Reply(500, "Cannot pause container job: OCI runtime pause failed");
        }
        yield states.replace(id, "running", "paused")
            ? Reply.ok("{}")
            : new Reply(409, "container %s is not running".formatted(id));
      }
      case "unpause" ->
          states.replace(id, "paused", "running")
              ? Reply.ok("{}")
              : new Reply(500, "Container %s is not paused".formatted(id));
      default ->
          Reply.ok(
              "{\"State\":{\"Running\":%s,\"Paused\":%s}}"
                  .formatted(!state.equals("exited"), state.equals("paused")));
    };
  }

  private void pause(Duration limit, Runnable lastPass) throws IOException {
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address())) {
      docker.answer = this::answer;
      try (BackupTools.Pause pause =
          new DockerBackupTools(api, NodeThreads::start, new SystemClock())
              .pauseWriters("restic", Set.of("data"), limit, lasted -> {})) {
        lastPass.run();
        pause.verify();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writerThatExitsBeforeItsPauseNeedsNone(boolean removed) throws IOException {
    beforePause = () -> states.compute("job", (id, state) -> removed ? null : "exited");
    pause(LIMIT, () -> assertEquals("paused", states.get("db")));
    assertEquals("running", states.get("db"));
  }

  @Test
  void runningWriterThatCannotBePausedDisturbsAndTheOthersResume() {
    runtimeRefusesJob = true;
    String message =
        assertThrows(DisturbedException.class, () -> pause(LIMIT, () -> {})).toString();
    assertTrue(message.contains("OCI runtime"), message);
    assertEquals("running", states.get("db"));
  }

  @ParameterizedTest
  @CsvSource({"new, running", "new, exited", "old, running", "job, exited", "db, running"})
  void writerThatMayHaveRunDisturbsThePass(String id, String state) {
    assertThrows(DisturbedException.class, () -> pause(LIMIT, () -> states.put(id, state)));
  }

  @Test
  void removalOfAnExitedWriterDoesNotDisturb() throws IOException {
    pause(LIMIT, () -> assertEquals("exited", states.remove("old")));
  }

  @Test
  void pauseThatReachesItsLimitIsNotRepeated() {
    IOException failure =
        assertThrowsExactly(
            IOException.class, () -> pause(Duration.ZERO, () -> states.put("db", "running")));
    assertTrue(failure.toString().contains("--pause-limit"), failure::toString);
  }
}
