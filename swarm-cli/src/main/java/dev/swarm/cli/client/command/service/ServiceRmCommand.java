package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm service rm}. */
public final class ServiceRmCommand {
  private ServiceRmCommand() {}

  public static Command command() {
    return Command.of(
        "service rm",
        "SERVICE [SERVICE...]",
        1,
        Command.ANY,
        "Remove one or more services",
        List.of(Flag.toggle("force", "Also remove system services").withLetter('f')),
        ServiceRmCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    return commandContext.forEach(
        operands,
        reference -> {
          RequestTarget target = RequestTarget.of("services", reference);
          commandContext.warn(
              commandContext
                  .api()
                  .delete(parsedFlags.on("force") ? target.with("force", "1") : target));
          commandContext.line(reference);
        });
  }
}
