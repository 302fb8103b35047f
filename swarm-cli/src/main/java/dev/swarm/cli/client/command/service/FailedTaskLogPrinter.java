package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.ConvergenceWaiter.WatchedService;
import dev.swarm.cli.client.render.TextWidthCalculator;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.docker.LogFrame;
import dev.swarm.core.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Prints the last log lines of a service's newest failed task, which usually show the cause. */
final class FailedTaskLogPrinter {
  private static final int LINES_MAX = 10;
  private static final int LINE_WIDTH_MAX = 500;
  private static final int BYTES_MAX = 1 << 20;

  /** The limit for reading logs. An unresponsive node must not delay a rollback. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final CommandContext commandContext;
  private final WatchedService service;
  private String printedTask = "";

  FailedTaskLogPrinter(CommandContext commandContext, WatchedService service) {
    this.commandContext = commandContext;
    this.service = service;
  }

  /** Prints nothing if no task ran and failed since the update, or if the task logged nothing. */
  void print() throws IOException {
    Optional<JsonNode> failed = newestFailedTask();
    String id = failed.map(task -> task.path("ID").asText()).orElse(printedTask);
    if (id.equals(printedTask)) {
      return;
    }
    printedTask = id;
    try {
      print(id, lastLines(failed.orElseThrow()));
    } catch (IOException e) {
      commandContext.warn(
          Printable.of("Cannot read the logs of failed task " + id + ": " + e.getMessage()));
    }
  }

  private void print(String task, List<String> lines) {
    if (!lines.isEmpty()) {
      commandContext.warn(
          Printable.of("Last log lines of task " + task + " of service " + service.name() + ":"));
    }
    for (String line : lines) {
      commandContext.warn(
          "  | " + TextWidthCalculator.truncate(Printable.of(line), LINE_WIDTH_MAX));
    }
  }

  private Optional<JsonNode> newestFailedTask() throws IOException {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "service", service.id());
    long since = service.beforeUpdate().map(UpdateFailureExplainer::version).orElse(-1L);
    try {
      return commandContext
          .api()
          .get(CommandContext.filtered(RequestTarget.of("tasks"), filters))
          .valueStream()
          .filter(task -> UpdateFailureExplainer.version(task) > since && hasFailed(task))
          .max(Comparator.comparing(task -> task.path("CreatedAt").asText()));
    } catch (DaemonErrorException e) {
      return Optional.empty();
    }
  }

  /** A task that exits with code 0 also fails an update if it is meant to keep running. */
  private static boolean hasFailed(JsonNode task) {
    String state = task.at("/Status/State").asText();
    String restart = task.at("/Spec/RestartPolicy/Condition").asText("any");
    return state.equals("failed")
        || (state.equals("complete") && restart.equals("any") && !task.has("JobIteration"));
  }

  private List<String> lastLines(JsonNode task) throws IOException {
    RequestTarget target =
        RequestTarget.of("tasks", task.path("ID").asText(), "logs")
            .with("stdout", "1")
            .with("stderr", "1")
            .with("tail", Integer.toString(LINES_MAX));
    StringBuilder text = new StringBuilder();
    try (InputStream stream = commandContext.api().stream(target, TIMEOUT)) {
      if (task.at("/Spec/ContainerSpec/TTY").asBoolean()) {
        text.append(new String(stream.readNBytes(BYTES_MAX), StandardCharsets.UTF_8));
      } else {
        for (Optional<LogFrame> frame = LogFrame.read(stream, BYTES_MAX);
            frame.isPresent() && text.length() < BYTES_MAX;
            frame = LogFrame.read(stream, BYTES_MAX)) {
          text.append(new String(frame.get().bytes(), StandardCharsets.UTF_8));
        }
      }
    }
    List<String> lines = text.toString().lines().toList();
    return lines.subList(Math.max(0, lines.size() - LINES_MAX), lines.size());
  }
}
