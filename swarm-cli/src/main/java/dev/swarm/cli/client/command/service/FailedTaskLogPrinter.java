package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.TextWidthCalculator;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.core.base.docker.LogFrame;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.QuotedValues;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Prints the last log lines of a failed task, which usually show the cause. */
final class FailedTaskLogPrinter {
  private static final int LINES_MAX = 10;
  private static final int LINE_WIDTH_MAX = 500;
  private static final int BYTES_MAX = 1 << 20;

  /** The limit for reading logs. An unresponsive node must not delay a rollback. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final CommandContext commandContext;
  private final String service;

  FailedTaskLogPrinter(CommandContext commandContext, String service) {
    this.commandContext = commandContext;
    this.service = service;
  }

  /** Prints nothing if the task logged nothing. */
  void print(String id) {
    try {
      print(
          id,
          lastLines(
              TaskJsonMappings.TASK.readResponse(
                  Task.class, commandContext.api().get(RequestTarget.of("tasks", id)))));
    } catch (IOException e) {
      commandContext.warn(
          Printable.of("Cannot read the logs of failed task " + id + ": " + e.getMessage()));
    }
  }

  private void print(String task, List<String> lines) {
    if (!lines.isEmpty()) {
      commandContext.warn(
          Printable.of("Last log lines of task " + task + " of service " + service + ":"));
    }
    for (String line : lines) {
      commandContext.warn(
          "  | " + TextWidthCalculator.truncate(Printable.of(line), LINE_WIDTH_MAX));
    }
  }

  private List<String> lastLines(Task task) throws IOException {
    RequestTarget target =
        RequestTarget.of("tasks", task.getId(), "logs")
            .with("stdout", "1")
            .with("stderr", "1")
            .with("tail", Integer.toString(LINES_MAX));
    StringBuilder text = new StringBuilder();
    try (InputStream stream = commandContext.api().stream(target, TIMEOUT)) {
      if (task.getSpec().getContainer().getTty()) {
        text.append(new String(stream.readNBytes(BYTES_MAX), StandardCharsets.UTF_8));
      } else {
        for (Optional<LogFrame> frame = LogFrame.read(stream, BYTES_MAX);
            frame.isPresent() && text.length() < BYTES_MAX;
            frame = LogFrame.read(stream, BYTES_MAX)) {
          text.append(new String(frame.get().bytes(), StandardCharsets.UTF_8));
        }
      }
    }
    List<String> lines = QuotedValues.mask(text.toString(), task.getSpec()).lines().toList();
    return lines.subList(Math.max(0, lines.size() - LINES_MAX), lines.size());
  }
}
