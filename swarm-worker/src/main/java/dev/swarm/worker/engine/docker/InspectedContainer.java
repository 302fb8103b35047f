package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.HealthCheckError;
import dev.swarm.core.model.Interruption;
import dev.swarm.core.text.Printable;
import dev.swarm.core.wire.Excerpt;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.secret.SecretEnvironment;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The parsed result of inspecting a container.
 *
 * @param interruption why the container exited with code 0, if it did not choose to
 */
record InspectedContainer(JsonNode inspected, Optional<Interruption> interruption) {
  private static final int HEALTH_RETRIES_DEFAULT = 3;
  private static final int HEALTH_OUTPUT_BYTES_MAX = 300;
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

  /** Whether the container was never started. */
  boolean isNew() {
    return state().path("Status").asText().equals("created");
  }

  boolean exitedWithZero() {
    return !isRunning() && !isNew() && state().path("ExitCode").asInt() == 0;
  }

  /** Returns the stop signal's number, or its name without "SIG"; empty for the default. */
  String stopSignal() {
    return inspected.at("/Config/StopSignal").asText().toUpperCase(Locale.ROOT).replace("SIG", "");
  }

  String finishedAt() {
    return state().path("FinishedAt").asText();
  }

  boolean hasHealth() {
    return state().path("Health").isObject();
  }

  /** Whether the health check failed. The engine also calls every exited container unhealthy. */
  boolean isUnhealthy() {
    int retries = inspected.at("/Config/Healthcheck/Retries").asInt();
    int failures = state().at("/Health/FailingStreak").asInt();
    return health().equals("unhealthy")
        && (isRunning() || failures >= (retries > 0 ? retries : HEALTH_RETRIES_DEFAULT));
  }

  /** Returns the error of an unhealthy container, with its last check's output on one line. */
  String healthError(Task task) {
    JsonNode checks = state().at("/Health/Log");
    if (checks.isEmpty()) {
      return HealthCheckError.PLAIN;
    }
    JsonNode last = checks.path(checks.size() - 1);
    String output = redact(task, last.path("Output").asText("")).strip().replaceAll("\\s+", " ");
    return HealthCheckError.of(
        last.path("ExitCode").asInt(), Excerpt.of(Printable.of(output), HEALTH_OUTPUT_BYTES_MAX));
  }

  /** Returns false while the container's health status is "starting". */
  boolean isSettled() {
    return !health().equals("starting");
  }

  private String health() {
    return state().path("Health").path("Status").asText();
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
    return interruption
        .map(cause -> new Exit(unit(task), cause.error()))
        .orElseGet(() -> Exit.of(unit(task), redact(task, state().path("Error").asText())));
  }

  /** Removes the task's secret variables from a text that the task's status will store. */
  String redact(Task task, String text) {
    List<String> entries = inspected.at("/Config/Env").valueStream().map(JsonNode::asText).toList();
    return SecretEnvironment.among(task, entries).redact(text);
  }
}
