package dev.swarm.cli.client.command.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ListCommandFlags;
import dev.swarm.cli.client.render.NetworkTableFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm network ls}. */
public final class NetworkLsCommand {
  private NetworkLsCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(ListCommandFlags.all());
    flags.add(Flag.toggle("no-trunc", "Do not truncate the output"));
    return Command.of(
        "network ls", "", 0, 0, "List networks", List.copyOf(flags), NetworkLsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    JsonNode networks =
        commandContext
            .api()
            .get(
                CommandContext.filtered(
                    RequestTarget.of("networks"), CommandContext.filters(parsedFlags)));
    commandContext.print(
        NetworkTableFormatter.render(
            networks, ListCommandFlags.format(parsedFlags), parsedFlags.on("no-trunc")));
    return 0;
  }
}
