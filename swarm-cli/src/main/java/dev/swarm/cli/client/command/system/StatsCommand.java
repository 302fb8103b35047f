package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.client.render.StatsFormatter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm stats}, which shows the measured CPU and memory usage of tasks. */
public final class StatsCommand {
  private StatsCommand() {}

  public static Command command() {
    return Command.of(
        "stats",
        "",
        0,
        0,
        "Show the CPU and memory usage of services and nodes",
        List.of(
            Flag.value("format", "string", "\"json\" or a Go template").withLetter('f'),
            Flag.list("node", "node", "Count only the tasks on this node"),
            Flag.list("service", "service", "Count only the tasks of this service"),
            Flag.toggle("tasks", "Also list each task")),
        StatsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    RequestTarget target = RequestTarget.of("swarm", "stats");
    for (String service : parsedFlags.all("service")) {
      target = target.with("service", service);
    }
    for (String node : parsedFlags.all("node")) {
      target = target.with("node", commandContext.nodeReference(node));
    }
    JsonNode report =
        commandContext.api().get(parsedFlags.on("tasks") ? target.with("tasks", "1") : target);
    String format = parsedFlags.text("format");
    if (format.isEmpty()) {
      commandContext.print(StatsFormatter.render(report));
    } else if (format.equals("json")) {
      commandContext.line(Json.text(report));
    } else {
      commandContext.print(InspectOutputFormatter.render(List.of(report), format));
    }
    return 0;
  }
}
