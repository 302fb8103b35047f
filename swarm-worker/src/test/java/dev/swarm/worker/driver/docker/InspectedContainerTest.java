package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.ObjectNode;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InspectedContainerTest {
  private final ObjectNode json = EngineApi.JSON.createObjectNode();
  private final ObjectNode state = json.putObject("State");
  private final InspectedContainer container = new InspectedContainer(json);

  /** The start period is 30 s, and a check fails each second from {@code firstFailure}. */
  @ParameterizedTest
  @CsvSource({
    "0, 40, false, false",
    "2, 40, false, false",
    "3, 40, true, true",
    "4, 28, true, false",
    "5, 28, true, true"
  })
  void afterAPauseOnlyFailedChecksCount(
      int failures, int firstFailure, boolean unhealthy, boolean settled) {
    json.withObject("/Config/Healthcheck").put("StartPeriod", Duration.ofSeconds(30).toNanos());
    state.put("Running", true).put("StartedAt", Instant.EPOCH.toString());
    ObjectNode health =
        state.putObject("Health").put("Status", "unhealthy").put("FailingStreak", failures);
    for (long i = 0; i < failures; i++) {
      health
          .withArray("Log")
          .addObject()
          .put("Start", Instant.ofEpochSecond(firstFailure + i).toString());
    }

    assertEquals(unhealthy, container.isUnhealthy());
    assertEquals(settled, container.isSettled());
  }

  @ParameterizedTest
  @CsvSource({
    "137, true, 67108864, task: non-zero exit (137): OOM-killed (memory limit 64 MiB)",
    "137, true, 0, task: non-zero exit (137): OOM-killed (no memory limit; the node ran out of"
        + " memory)",
    "1, true, 9000000, task: non-zero exit (1): a process was OOM-killed (memory limit 9000000"
        + " bytes)",
    "137, false, 67108864, task: non-zero exit (137)",
    "0, true, 67108864, ''"
  })
  void aFailureNamesAnOomKillOnlyIfTheEngineReportsOne(
      int code, boolean killed, long limit, String error) {
    state.put("ExitCode", code).put("OOMKilled", killed);
    json.putObject("HostConfig").put("Memory", limit);

    assertEquals(error, container.exit(Task.getDefaultInstance()).failure());
  }
}
