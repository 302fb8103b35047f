package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ListCommandFlags;
import dev.swarm.cli.client.render.JoinTokenTableFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/**
 * Implements {@code swarm join-token ls}, which lists the tokens from {@code join-token create}.
 */
public final class JoinTokenLsCommand {
  private JoinTokenLsCommand() {}

  public static Command command() {
    List<Flag> flags =
        ListCommandFlags.all().stream().filter(flag -> !flag.name().equals("filter")).toList();
    return Command.of(
        "join-token ls",
        "",
        0,
        0,
        "List the join tokens created with 'swarm join-token create'",
        flags,
        JoinTokenLsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    JsonNode tokens = commandContext.api().get(RequestTarget.of("swarm", "join-tokens"));
    commandContext.print(
        JoinTokenTableFormatter.render(
            tokens,
            ListCommandFlags.format(parsedFlags),
            commandContext.clientEnvironment().clock().instant()));
    return 0;
  }
}
