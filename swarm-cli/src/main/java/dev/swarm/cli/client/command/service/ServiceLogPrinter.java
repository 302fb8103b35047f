package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.json.ApiViews.ServiceView;
import dev.swarm.cli.json.ApiViews.TaskView;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.docker.LogFrame;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.wire.LogCursor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Fetches and prints the logs of a task, a service or a stack. */
public final class ServiceLogPrinter {
  private static final long SORTED_BYTES_MAX = 32 << 20;

  private final CommandContext commandContext;
  private final ParsedFlags parsedFlags;
  private Set<String> selected = Set.of();
  private boolean mergesStreams;

  /** Creates a printer for a command that declares {@link #flags}. */
  public ServiceLogPrinter(CommandContext commandContext, ParsedFlags parsedFlags) {
    this.commandContext = commandContext;
    this.parsedFlags = parsedFlags;
  }

  /** Writes the tasks' standard error to standard output, as Docker Compose does. */
  public ServiceLogPrinter mergingStreams() {
    mergesStreams = true;
    return this;
  }

  public static List<Flag> flags() {
    return List.of(
        Flag.toggle("access", "Show the HTTPS proxy's access log instead of the tasks' output"),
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
                + " \"42m\", \"2d\")"),
        Flag.value(
                "tail", "string", "Number of lines to show from the end of the logs (default all)")
            .withLetter('n'),
        Flag.toggle("timestamps", "Show timestamps").withLetter('t'),
        Flag.value("until", "string", "Show logs before a timestamp or a relative time"));
  }

  /** Prints the lines of a service or task as they arrive. */
  void print(String kind, String reference, TaskView.Template template, long slots)
      throws IOException {
    boolean tty = template.containerSpec().tty() && !parsedFlags.on("access");
    if (tty && !parsedFlags.on("raw")) {
      throw new IOException("logs of tasks that use a TTY can only be shown with --raw");
    }
    try (InputStream stream = open(kind, reference, parsedFlags.on("timestamps"))) {
      if (tty) {
        copyRaw(stream);
      } else {
        copy(stream, formatter(0, slots), false);
      }
    }
  }

  /** Prints the lines of a stack's services: sorted by time or, with --follow, as they arrive. */
  public void printStack(String stack, JsonNode services) throws IOException {
    printStack(stack, services, Set.of());
  }

  /** Prints only the services with these IDs, unless there are none. */
  public void printStack(String stack, JsonNode services, Set<String> ids) throws IOException {
    selected = ids.size() == services.size() ? Set.of() : ids;
    int nameWidth = 0;
    long slots = 1;
    for (JsonNode json : services) {
      nameWidth = Math.max(nameWidth, Named.of(json).displayName().length());
      slots = Math.max(slots, RecordJson.readResponse(ServiceView.class, json).slots());
    }
    ServiceLogFormatter formatter = formatter(nameWidth, slots);
    formatter.useDisplayNames(services);
    boolean sorted = !parsedFlags.on("follow");
    try (InputStream stream = open("stacks", stack, sorted || parsedFlags.on("timestamps"))) {
      copy(stream, formatter, sorted);
    }
  }

  private void copyRaw(InputStream stream) throws IOException {
    byte[] buffer = new byte[8192];
    for (int length = stream.read(buffer); length >= 0; length = stream.read(buffer)) {
      commandContext.out().write(buffer, 0, length);
      if (isOutputClosed()) {
        return;
      }
    }
  }

  /** Flushes the output, and returns whether its reader has ended, as {@code grep -m1} does. */
  private boolean isOutputClosed() {
    return commandContext.out().checkError();
  }

  private ServiceLogFormatter formatter(int nameWidth, long slots) {
    return new ServiceLogFormatter(
        commandContext, parsedFlags, nameWidth, Long.toString(slots).length());
  }

  /** Prints a multiplexed stream. To be {@code sorted}, its lines must begin with timestamps. */
  private void copy(InputStream stream, ServiceLogFormatter formatter, boolean sorted)
      throws IOException {
    try (LogLineSorter lines = new LogLineSorter(sorted ? SORTED_BYTES_MAX : 0)) {
      for (Optional<LogFrame> frame = LogFrame.read(stream, LogFrame.BYTES_MAX);
          frame.isPresent();
          frame = LogFrame.read(stream, LogFrame.BYTES_MAX)) {
        byte[] line = frame.get().bytes();
        String timestamp = "";
        if (sorted) {
          int end = ServiceLogFormatter.space(line, 0);
          timestamp = new String(line, 0, end, StandardCharsets.US_ASCII);
          if (!parsedFlags.on("timestamps")) {
            line = Arrays.copyOfRange(line, end + 1, line.length);
          }
        }
        boolean error =
            frame.get().stream() == LogFrame.Stream.ERR && (!mergesStreams || isNotice(line));
        lines.add(
            timestamp,
            error ? commandContext.err() : commandContext.out(),
            parsedFlags.on("raw") ? line : formatter.format(line));
        if (stream.available() == 0 && isOutputClosed()) {
          return;
        }
      }
    }
  }

  /** A notice of missing lines must not vanish in a pipe to {@code grep}. */
  private boolean isNotice(byte[] line) throws IOException {
    int from = parsedFlags.on("timestamps") ? ServiceLogFormatter.space(line, 0) + 1 : 0;
    if (requestsDetails()) {
      from = ServiceLogFormatter.space(line, from) + 1;
    }
    int length = Math.min(line.length - from, LogCursor.GAP_PREFIX.length());
    return new String(line, from, length, StandardCharsets.US_ASCII).equals(LogCursor.GAP_PREFIX);
  }

  private boolean requestsDetails() {
    return parsedFlags.on("details") || !parsedFlags.on("raw");
  }

  private InputStream open(String kind, String reference, boolean timestamps) throws IOException {
    RequestTarget requestTarget =
        RequestTarget.of(kind, reference, "logs")
            .with("stdout", "1")
            .with("stderr", "1")
            .with("kept", "1")
            .with("tail", parsedFlags.text("tail").isEmpty() ? "all" : parsedFlags.text("tail"));
    if (parsedFlags.on("follow")) {
      requestTarget = requestTarget.with("follow", "1");
    }
    if (parsedFlags.on("access")) {
      commandContext.requireNativeManagers("read an access log");
      requestTarget = requestTarget.with("access", "1");
    }
    if (!selected.isEmpty()) {
      requestTarget = requestTarget.with("services", String.join(",", selected));
    }
    if (timestamps) {
      requestTarget = requestTarget.with("timestamps", "1");
    }
    if (requestsDetails()) {
      requestTarget = requestTarget.with("details", "1");
    }
    Instant now = commandContext.clientEnvironment().clock().instant();
    for (String flag : List.of("since", "until")) {
      Optional<String> time = parsedFlags.value(flag, text -> ServiceLogFormatter.since(text, now));
      if (time.isPresent()) {
        requestTarget = requestTarget.with(flag, time.get());
      }
    }
    if (parsedFlags.has("until")) {
      commandContext.require(ClusterFeature.KEPT_LOGS);
    }
    return commandContext.api().stream(requestTarget);
  }
}
