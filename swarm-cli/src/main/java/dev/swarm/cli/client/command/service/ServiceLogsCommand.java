package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.docker.LogFrame;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

/** Implements {@code swarm service logs}, for a service or a single task. */
public final class ServiceLogsCommand {
  private ServiceLogsCommand() {}

  public static Command command() {
    return Command.of(
        "service logs",
        "SERVICE|TASK",
        1,
        1,
        "Fetch the logs of a service or task",
        List.of(
            Flag.toggle("details", "Show the extra details that the logging driver adds"),
            Flag.toggle("follow", "Keep streaming new log lines").withLetter('f'),
            Flag.toggle("no-resolve", "Show IDs instead of names"),
            Flag.toggle("no-task-ids", "Omit task IDs"),
            Flag.toggle("no-trunc", "Do not truncate the output"),
            Flag.toggle("raw", "Print log lines without formatting"),
            Flag.value(
                "since",
                "string",
                "Show logs since a timestamp or a relative time (\"2026-01-02T13:23:37Z\","
                    + " \"42m\")"),
            Flag.value(
                    "tail",
                    "string",
                    "Number of lines to show from the end of the logs (default all)")
                .withLetter('n'),
            Flag.toggle("timestamps", "Show timestamps").withLetter('t')),
        ServiceLogsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String reference = operands.getFirst();
    JsonNode service;
    try {
      service = commandContext.service(reference);
    } catch (DaemonErrorException e) {
      if (!e.notFound()) {
        throw e;
      }
      return ofTask(commandContext, parsedFlags, reference);
    }
    JsonNode spec = service.path("Spec");
    long replicas = spec.path("Mode").path("Replicated").path("Replicas").asLong(1);
    print(commandContext, parsedFlags, "services", reference, spec.path("TaskTemplate"), replicas);
    return 0;
  }

  private static int ofTask(
      CommandContext commandContext, ParsedFlags parsedFlags, String reference) throws IOException {
    JsonNode task;
    try {
      task = commandContext.api().get(RequestTarget.of("tasks", reference));
    } catch (DaemonErrorException e) {
      if (!e.notFound()) {
        throw e;
      }
      throw new IOException("no such task or service: " + reference, e);
    }
    print(
        commandContext,
        parsedFlags,
        "tasks",
        reference,
        task.path("Spec"),
        task.path("Slot").asLong());
    return 0;
  }

  private static void print(
      CommandContext commandContext,
      ParsedFlags parsedFlags,
      String kind,
      String reference,
      JsonNode template,
      long slots)
      throws IOException {
    boolean raw = parsedFlags.on("raw");
    boolean tty = template.path("ContainerSpec").path("TTY").asBoolean();
    if (tty && !raw) {
      throw new IOException("logs of tasks that use a TTY can only be shown with --raw");
    }
    RequestTarget requestTarget = target(commandContext, parsedFlags, kind, reference);
    try (InputStream stream = commandContext.api().stream(requestTarget)) {
      if (tty) {
        stream.transferTo(commandContext.out());
        commandContext.out().flush();
        return;
      }
      ServiceLogFormatter lines =
          new ServiceLogFormatter(commandContext, parsedFlags, Long.toString(slots).length());
      for (Optional<LogFrame> frame = LogFrame.read(stream, LogFrame.BYTES_MAX);
          frame.isPresent();
          frame = LogFrame.read(stream, LogFrame.BYTES_MAX)) {
        boolean error = frame.get().stream() == LogFrame.Stream.ERR;
        PrintStream to = error ? commandContext.err() : commandContext.out();
        byte[] bytes = frame.get().bytes();
        to.write(raw ? bytes : lines.format(bytes));
        to.flush();
      }
    }
  }

  private static RequestTarget target(
      CommandContext commandContext, ParsedFlags parsedFlags, String kind, String reference) {
    RequestTarget requestTarget =
        RequestTarget.of(kind, reference, "logs")
            .with("stdout", "1")
            .with("stderr", "1")
            .with("tail", parsedFlags.text("tail").isEmpty() ? "all" : parsedFlags.text("tail"));
    if (parsedFlags.on("follow")) {
      requestTarget = requestTarget.with("follow", "1");
    }
    if (parsedFlags.on("timestamps")) {
      requestTarget = requestTarget.with("timestamps", "1");
    }
    if (parsedFlags.on("details") || !parsedFlags.on("raw")) {
      requestTarget = requestTarget.with("details", "1");
    }
    Optional<String> since =
        parsedFlags.value(
            "since",
            text ->
                ServiceLogFormatter.since(
                    text, commandContext.clientEnvironment().clock().instant()));
    return since.isPresent() ? requestTarget.with("since", since.get()) : requestTarget;
  }
}
