package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.Interruption;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code DockerEngineIT} has the cases that a real engine can show. */
@EnabledOnOs(OS.LINUX)
final class InterruptionDetectorTest {
  private static final Instant NOW = Instant.parse("2999-06-01T00:00:00Z");

  @TempDir Path directory;
  private final ObjectNode info = EngineApi.JSON.createObjectNode();
  private final AtomicInteger clockReads = new AtomicInteger();

  /** How many requests for /info get the same answer, from before the exit. */
  private int sharedAnswers;

  private final ObjectNode state = EngineApi.JSON.createObjectNode();
  private final ObjectNode neighbor = EngineApi.JSON.createObjectNode();

  @ParameterizedTest
  @CsvSource({
    "2998, 05:00, 0,",
    "2998, 00:11, 137, ENGINE_SHUTDOWN",
    "2998, 05:00, 255, ENGINE_SHUTDOWN",
    "2999, 05:00, 0, ENGINE_SHUTDOWN"
  })
  void exitBeforeAnEngineRestartIsACompletionIfAnotherContainerKeptRunning(
      int startYear, String end, int code, @Nullable Interruption expected) throws IOException {
    neighbor
        .putObject("State")
        .put("StartedAt", startYear + "-01-01T00:01:00Z")
        .put("FinishedAt", "2999-01-01T00:" + end + "Z")
        .put("ExitCode", code);
    assertEquals(Optional.ofNullable(expected), explain(2999, "overlay", _ -> ""));
  }

  @ParameterizedTest
  @CsvSource({
    "2999, overlay, false, 255, ENGINE_SHUTDOWN",
    "2999, overlay, false, 256,",
    "2999, overlay, true, 0,",
    "2999, podman, false, 0,",
    "3000, overlay, false, 0,",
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
    info.put("LiveRestoreEnabled", liveRestore);

    assertEquals(Optional.ofNullable(expected), explain(year, driver, _ -> others(0, otherEvents)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5})
  void anExitAfterTheTimeOfASharedInfoAnswerIsACompletion(int shared) throws IOException {
    sharedAnswers = shared;
    String stale = "until=" + NOW.getEpochSecond();

    assertEquals(
        Optional.empty(),
        explain(2999, "overlay", path -> path.contains(stale) ? "" : event("die", "c1", 0)));
  }

  @ParameterizedTest
  @CsvSource({
    "start kill die start die,",
    "start kill die start kill die, SIGNAL",
    "start kill die start, SIGNAL"
  })
  void onlyASignalToTheRunThatExitedIsAnInterruption(
      String actions, @Nullable Interruption expected) throws IOException {
    assertEquals(Optional.ofNullable(expected), explain(2999, "overlay", _ -> events(actions)));
  }

  @Test
  void theExitOfARestartDoesNotStandForALaterOne() throws IOException {
    sharedAnswers = 1;
    String stale = "until=" + NOW.getEpochSecond();
    String restart = events("start kill die start");

    assertEquals(
        Optional.empty(),
        explain(2999, "overlay", path -> path.contains(stale) ? restart : restart + events("die")));
  }

  @Test
  void aListingThatNewerEventsShortenedDoesNotProveARestart() throws IOException {
    AtomicInteger oldest = new AtomicInteger();

    assertEquals(Optional.empty(), explain(2999, "overlay", _ -> others(oldest.addAndGet(6), 250)));
  }

  /** The exit also seems to precede the boot, as after a step of the clock. */
  @ParameterizedTest
  @CsvSource({"15, SIGNAL", "2, SIGNAL", "1,", "18,", "19,", "28,"})
  void aRecordedExitIsAnInterruptionOnlyAfterASignalToStop(
      int signal, @Nullable Interruption expected) throws IOException {
    assertEquals(
        Optional.ofNullable(expected),
        explain(2001, "overlay", _ -> event("kill", "c1", signal) + event("die", "c1", 0)));
  }

  @ParameterizedTest
  @CsvSource({
    "2998, overlay, start, ENGINE_SHUTDOWN",
    "2998, overlay, die,",
    "2998, podman, start,",
    "2001, overlay, start,"
  })
  void code255IsALostExitIfNeitherAnEventNorARebootExplainsIt(
      int startYear, String driver, String action, @Nullable Interruption expected)
      throws IOException {
    state.put("ExitCode", 255).put("StartedAt", startYear + "-01-01T00:00:00Z");

    assertEquals(Optional.ofNullable(expected), explain(2999, driver, _ -> event(action, "c1", 0)));
  }

  @Test
  void jobWhoseExitIsLostHasAnUnknownOutcome() {
    ObjectNode container = EngineApi.JSON.createObjectNode();
    container.set("State", state.put("Status", "exited").put("ExitCode", 255));
    Task.Builder job = Task.newBuilder();
    job.getJobIterationBuilder().setIndex(1);

    assertEquals(
        TaskPhrase.JOB_EXIT_CODE_LOST.text(),
        new InspectedContainer(container, Optional.of(Interruption.ENGINE_SHUTDOWN))
            .exit(job.build())
            .failure());
  }

  private static String others(int first, int count) {
    return IntStream.range(first, first + count)
        .mapToObj(i -> event("die", "other" + i, 0))
        .collect(Collectors.joining());
  }

  private static String events(String actions) {
    return Stream.of(actions.split(" "))
        .map(action -> event(action, "c1", 15))
        .collect(Collectors.joining());
  }

  private static String event(String action, String container, int signal) {
    return "{\"Action\":\"%s\",\"Actor\":{\"ID\":\"%s\",\"Attributes\":{\"signal\":\"%d\"}}}\n"
        .formatted(action, container, signal);
  }

  private String nextInfo() {
    Instant time = NOW.plusSeconds(Math.max(0, clockReads.incrementAndGet() - sharedAnswers));
    return info.put("SystemTime", time.atOffset(ZoneOffset.ofHours(2)).toString()).toString();
  }

  private Optional<Interruption> explain(
      int exitYear, String driver, UnaryOperator<String> eventsByPath) throws IOException {
    info.putObject("Plugins").putArray("Network").add(driver);
    ObjectNode container = EngineApi.JSON.createObjectNode().put("Id", "c1");
    container.set(
        "State", state.put("Status", "exited").put("FinishedAt", exitYear + "-01-01T00:00:00Z"));
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address())) {
      docker.hasEvents = false;
      docker.answer =
          request ->
              Optional.of(
                  Reply.ok(
                      request.is("GET", "/info")
                          ? nextInfo()
                          : request.target().contains("/containers/json")
                              ? "[{\"Id\":\"c2\",\"State\":\"exited\"}]"
                              : request.target().contains("/containers/c2")
                                  ? neighbor.toString()
                                  : eventsByPath.apply(request.target())));
      return new InterruptionDetector(api)
          .explain(new InspectedContainer(container))
          .interruption();
    }
  }
}
