package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.http.DaemonRejection;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.docker.LogFrame;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

/** Implements {@code swarm service logs}, for a service or a single task. */
public final class ServiceLogs {
  private ServiceLogs() {}

  public static Command command() {
    return Command.of(
        "service logs",
        "SERVICE|TASK",
        1,
        1,
        "Fetch the logs of a service or task",
        List.of(
            Flag.toggle("details", "Show the extra details that the logging driver adds"),
            Flag.toggle("follow", "Keep streaming new log lines").or('f'),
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
                .or('n'),
            Flag.toggle("timestamps", "Show timestamps").or('t')),
        ServiceLogs::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    String reference = operands.getFirst();
    JsonNode service;
    try {
      service = context.service(reference);
    } catch (DaemonRejection e) {
      if (!e.notFound()) {
        throw e;
      }
      return ofTask(context, flags, reference);
    }
    JsonNode spec = service.path("Spec");
    long replicas = spec.path("Mode").path("Replicated").path("Replicas").asLong(1);
    print(context, flags, "services", reference, spec.path("TaskTemplate"), replicas);
    return 0;
  }

  private static int ofTask(Context context, Flags flags, String reference) throws IOException {
    JsonNode task;
    try {
      task = context.api().get(Target.of("tasks", reference));
    } catch (DaemonRejection e) {
      if (!e.notFound()) {
        throw e;
      }
      throw new IOException("no such task or service: " + reference, e);
    }
    print(context, flags, "tasks", reference, task.path("Spec"), task.path("Slot").asLong());
    return 0;
  }

  private static void print(
      Context context, Flags flags, String kind, String reference, JsonNode template, long slots)
      throws IOException {
    boolean raw = flags.on("raw");
    boolean tty = template.path("ContainerSpec").path("TTY").asBoolean();
    if (tty && !raw) {
      throw new IOException("logs of tasks that use a TTY can only be shown with --raw");
    }
    Target target = target(context, flags, kind, reference);
    try (InputStream stream = context.api().stream(target)) {
      if (tty) {
        stream.transferTo(context.out());
        context.out().flush();
        return;
      }
      LogLines lines = new LogLines(context, flags, Long.toString(slots).length());
      for (Optional<LogFrame> frame = LogFrame.read(stream, LogFrame.BYTES_MAX);
          frame.isPresent();
          frame = LogFrame.read(stream, LogFrame.BYTES_MAX)) {
        boolean error = frame.get().stream() == LogFrame.Stream.ERR;
        PrintStream to = error ? context.err() : context.out();
        byte[] bytes = frame.get().bytes();
        to.write(raw ? bytes : lines.format(bytes));
        to.flush();
      }
    }
  }

  private static Target target(Context context, Flags flags, String kind, String reference) {
    Target target =
        Target.of(kind, reference, "logs")
            .with("stdout", "1")
            .with("stderr", "1")
            .with("tail", flags.text("tail").isEmpty() ? "all" : flags.text("tail"));
    if (flags.on("follow")) {
      target = target.with("follow", "1");
    }
    if (flags.on("timestamps")) {
      target = target.with("timestamps", "1");
    }
    if (flags.on("details") || !flags.on("raw")) {
      target = target.with("details", "1");
    }
    Optional<String> since =
        flags.value(
            "since", text -> LogLines.since(text, context.surroundings().clock().instant()));
    return since.isPresent() ? target.with("since", since.get()) : target;
  }
}
