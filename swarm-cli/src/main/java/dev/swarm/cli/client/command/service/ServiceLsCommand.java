package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ListCommandFlags;
import dev.swarm.cli.client.command.framework.ListWithStates;
import dev.swarm.cli.client.render.ServiceTableFormatter;
import dev.swarm.cli.connection.RequestTarget;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm service ls}. */
public final class ServiceLsCommand {
  private ServiceLsCommand() {}

  public static Command command() {
    return Command.of(
        "service ls", "", 0, 0, "List services", ListCommandFlags.all(), ServiceLsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    RequestTarget requestTarget =
        CommandContext.filtered(RequestTarget.of("services"), CommandContext.filters(parsedFlags));
    String format = ListCommandFlags.format(parsedFlags);
    ListWithStates services =
        ListWithStates.read(
            commandContext,
            parsedFlags.on("quiet") ? requestTarget : requestTarget.with("status", "true"),
            "Services",
            format);
    commandContext.print(
        ServiceTableFormatter.render(services.objects(), services.states(), format));
    return 0;
  }
}
