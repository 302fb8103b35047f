package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.InfoFormatter;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm info}, which shows the state of this node and its swarm. */
public final class InfoCommand {
  private InfoCommand() {}

  public static Command command() {
    return Command.of(
        "info",
        "",
        0,
        0,
        "Show this node's state and the swarm's settings",
        List.of(Flag.value("format", "string", "\"json\" or a Go template").withLetter('f')),
        InfoCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    JsonNode info = commandContext.info();
    String format = parsedFlags.text("format");
    if (format.isEmpty()) {
      commandContext.print(InfoFormatter.render(info));
    } else if (format.equals("json")) {
      commandContext.line(Json.text(info));
    } else {
      commandContext.print(InspectOutputFormatter.render(List.of(info), format));
    }
    return 0;
  }
}
