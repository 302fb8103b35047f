package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.service.ServiceLogFormatter;
import dev.swarm.cli.client.render.EventTableFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.level.ClusterFeature;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Implements {@code swarm events}. */
public final class EventsCommand {
  private EventsCommand() {}

  public static Command command() {
    return Command.of(
        "events",
        "[STACK|SERVICE]",
        0,
        1,
        "Show what happened in the last week, and who did it",
        List.of(
            Flag.toggle("follow", "Keep printing new events").withLetter('f'),
            Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line"),
            Flag.value(
                "since",
                "string",
                "Show events since a timestamp or a relative time (\"2026-01-02T13:23:37Z\","
                    + " \"12h\")"),
            Flag.value("until", "string", "Show events until a timestamp or a relative time")),
        EventsCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    if (operands.contains("")) {
      throw UsageError.conflict("the name is empty: omit it to see all events");
    }
    Instant now = context.clientEnvironment().clock().instant();
    Optional<String> since = flags.value("since", text -> ServiceLogFormatter.since(text, now));
    Optional<String> until = flags.value("until", text -> ServiceLogFormatter.since(text, now));
    RequestTarget target = RequestTarget.of("swarm", "events");
    target = operands.isEmpty() ? target : target.with("name", operands.getFirst());
    target = since.isEmpty() ? target : target.with("since", since.get());
    target = until.isEmpty() ? target : target.with("until", until.get());

    context.requireNativeManagers("list the swarm's events");
    context.require(ClusterFeature.EVENT_HISTORY);
    JsonNode response = context.api().get(target);
    String format = flags.text("format");
    context.print(EventTableFormatter.render(response.path("Events"), format));
    if (flags.on("follow")) {
      double end = until.map(Double::parseDouble).orElse(Double.POSITIVE_INFINITY);
      follow(context, target, response.path("Cursor").asText(), format, end);
    }
    return 0;
  }

  /** Polls until the Unix time {@code end}. The cursor stays valid after a change of leader. */
  private static void follow(
      CommandContext context, RequestTarget target, String start, String format, double end)
      throws IOException {
    DaemonPoller poller = new DaemonPoller(context, "events");
    String cursor = start;
    boolean last = false;
    while (!last && !context.out().checkError()) {
      poller.pause();
      last = context.clientEnvironment().clock().millis() / 1000.0 > end;
      JsonNode response = poller.get(target.with("after", cursor));
      context.print(EventTableFormatter.renderMore(response.path("Events"), format));
      cursor = response.path("Cursor").asText();
    }
  }
}
