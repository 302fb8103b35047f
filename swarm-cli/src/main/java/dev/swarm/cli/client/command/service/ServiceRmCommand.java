package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.http.RequestTarget;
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
        List.of(),
        ServiceRmCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    return commandContext.forEach(
        operands,
        reference -> {
          commandContext.api().delete(RequestTarget.of("services", reference));
          commandContext.line(reference);
        });
  }
}
