package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.HealthCheckError;
import dev.swarm.core.model.Interruption;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.worker.driver.secret.SecretEnvironment;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.Task;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The parsed result of inspecting a container.
 *
 * @param interruption why the container ended, if its exit code is not its own choice
 */
record InspectedContainer(JsonNode inspected, Optional<Interruption> interruption) {
  private static final int HEALTH_RETRIES_DEFAULT = 3;
  private static final int HEALTH_OUTPUT_BYTES_MAX = 300;
  private static final int KILLED = 137;
  private static final long MIB = 1 << 20;
  private static final List<String> LOG_ATTRIBUTES =
      List.of("labels", "labels-regex", "env", "env-regex", "tag");

  InspectedContainer(JsonNode inspected) {
    this(inspected, Optional.empty());
  }

  String id() {
    return inspected.path("Id").asText();
  }

  private JsonNode state() {
    return inspected.path("State");
  }

  boolean isRunning() {
    return state().path("Running").asBoolean();
  }

  /** Returns the container's first process, if it runs and this daemon can see it. */
  Optional<ContainerProcess> process() {
    return isRunning()
        ? ContainerProcess.find(state().path("Pid").asLong(), id())
        : Optional.empty();
  }

  /** Whether the container was never started. */
  boolean isNew() {
    return state().path("Status").asText().equals("created");
  }

  boolean exitedWith(int code) {
    return !isRunning() && !isNew() && state().path("ExitCode").asInt() == code;
  }

  /** Returns the stop signal's number, or its name without "SIG"; empty for the default. */
  String stopSignal() {
    return inspected.at("/Config/StopSignal").asText().toUpperCase(Locale.ROOT).replace("SIG", "");
  }

  Optional<Instant> startedAt() {
    return time(state().path("StartedAt"));
  }

  Optional<Instant> finishedAt() {
    return time(state().path("FinishedAt"));
  }

  /** Parses a time in the engine's format. */
  static Optional<Instant> time(JsonNode text) {
    try {
      return Optional.of(OffsetDateTime.parse(text.asText()).toInstant());
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  boolean hasHealth() {
    return state().path("Health").isObject();
  }

  /**
   * Whether the health check failed. The status alone does not tell: the engine also calls a
   * container unhealthy once it has exited, and from a pause until the next successful check.
   */
  boolean isUnhealthy() {
    return health().equals("unhealthy")
        && state().at("/Health/FailingStreak").asInt() >= healthRetries();
  }

  private int healthRetries() {
    int retries = inspected.at("/Config/Healthcheck/Retries").asInt();
    return retries > 0 ? retries : HEALTH_RETRIES_DEFAULT;
  }

  /** Returns the error of an unhealthy container, with its last check's output on one line. */
  String healthError(Task task) {
    return withOomKill(lastCheck(task));
  }

  private String lastCheck(Task task) {
    JsonNode checks = state().at("/Health/Log");
    if (checks.isEmpty()) {
      return HealthCheckError.PLAIN;
    }
    JsonNode last = checks.path(checks.size() - 1);
    String output = redact(task, last.path("Output").asText("")).strip().replaceAll("\\s+", " ");
    return HealthCheckError.of(
        last.path("ExitCode").asInt(), Excerpt.of(Printable.of(output), HEALTH_OUTPUT_BYTES_MAX));
  }

  /** Returns false until a starting container has passed or failed its health check, if any. */
  boolean isSettled() {
    return health().equals("unhealthy")
        ? isUnhealthy() && !countsFailureInStartPeriod()
        : !health().equals("starting");
  }

  /** After a pause, the engine counts even the failures that the start period should excuse. */
  private boolean countsFailureInStartPeriod() {
    JsonNode checks = state().at("/Health/Log");
    JsonNode oldest = checks.path(Math.max(0, checks.size() - healthRetries()));
    long period = inspected.at("/Config/Healthcheck/StartPeriod").asLong();
    return time(state().path("StartedAt"))
        .flatMap(start -> time(oldest.path("Start")).filter(start.plusNanos(period)::isAfter))
        .isPresent();
  }

  String health() {
    return state().path("Health").path("Status").asText();
  }

  boolean hasWritableMount() {
    return inspected.path("Mounts").valueStream().anyMatch(mount -> mount.path("RW").asBoolean());
  }

  boolean hasTty() {
    return inspected.path("Config").path("Tty").asBoolean();
  }

  /** Returns whether the container's log options add labels, variables or a tag to each line. */
  boolean logsAttributes() {
    JsonNode options = inspected.path("HostConfig").path("LogConfig").path("Config");
    return LOG_ATTRIBUTES.stream().anyMatch(options::has);
  }

  boolean isOn(String network) {
    return inspected.path("NetworkSettings").path("Networks").has(network);
  }

  /** Returns the container's status and published ports, for the task's status. */
  Unit unit(Task task) {
    return new Unit(
        ContainerStatus.newBuilder()
            .setContainerId(id())
            .setPid(state().path("Pid").asInt())
            .setExitCode(state().path("ExitCode").asInt())
            .build(),
        PortBindingConverter.published(task, inspected));
  }

  Exit exit(Task task) {
    String error = redact(task, state().path("Error").asText());
    // Only a signal is on record. The other causes are inferred from the absence of events.
    if (task.hasJobIteration()
        && interruption.filter(cause -> cause != Interruption.SIGNAL).isPresent()) {
      TaskPhrase unknown =
          exitedWith(0) ? TaskPhrase.JOB_EXITED_UNOBSERVED : TaskPhrase.JOB_EXIT_CODE_LOST;
      return new Exit(unit(task), unknown.text());
    }
    return interruption
        .map(cause -> new Exit(unit(task), cause.error()))
        .orElseGet(() -> Exit.of(unit(task), exitedWith(0) ? error : withOomKill(error)));
  }

  /** The engine reports the OOM kill of any process, also if the whole node ran out of memory. */
  private String withOomKill(String error) {
    if (!state().path("OOMKilled").asBoolean()) {
      return error;
    }
    long limit = inspected.at("/HostConfig/Memory").asLong();
    String size =
        limit % MIB == 0
            ? TaskPhrase.MEMORY_LIMIT.text(limit / MIB, "MiB")
            : TaskPhrase.MEMORY_LIMIT.text(limit, "bytes");
    TaskPhrase kill =
        state().path("ExitCode").asInt() == KILLED
            ? TaskPhrase.OOM_KILLED
            : TaskPhrase.PROCESS_OOM_KILLED;
    return kill.text()
        + " "
        + (limit > 0 ? size : TaskPhrase.NO_MEMORY_LIMIT.text())
        + (error.isEmpty() ? "" : ": " + error);
  }

  /** Removes the task's secret variables from a text that the task's status will store. */
  String redact(Task task, String text) {
    List<String> entries = inspected.at("/Config/Env").valueStream().map(JsonNode::asText).toList();
    return SecretEnvironment.among(task, entries).redact(text);
  }
}
