package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm node rm}. */
public final class NodeRmCommand {
  private NodeRmCommand() {}

  public static Command command() {
    return Command.of(
        "node rm",
        "NODE [NODE...]",
        1,
        Command.ANY,
        "Remove one or more nodes from the swarm",
        List.of(
            Flag.toggle("force", "Remove a node even if it is not down").withLetter('f'),
            DataPrompt.flag()),
        NodeRmCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    return commandContext.forEach(
        operands,
        reference -> {
          RequestTarget requestTarget = RequestTarget.of("nodes", reference);
          commandContext.warn(
              DataPrompt.of(commandContext, parsedFlags)
                  .send(
                      parsedFlags.on("force") ? requestTarget.with("force", "1") : requestTarget,
                      commandContext.api()::delete));
          commandContext.line(reference);
        });
  }
}
