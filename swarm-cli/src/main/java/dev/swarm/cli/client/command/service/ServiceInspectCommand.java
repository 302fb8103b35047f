package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.InspectCommandRunner;
import dev.swarm.cli.client.command.framework.ObjectNameCache;
import dev.swarm.cli.client.render.ServiceInspectFormatter;
import dev.swarm.cli.connection.RequestTarget;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Implements {@code swarm service inspect}. */
public final class ServiceInspectCommand {
  private ServiceInspectCommand() {}

  public static Command command() {
    return Command.of(
        "service inspect",
        "SERVICE [SERVICE...]",
        1,
        Command.ANY,
        "Display detailed information on one or more services",
        InspectCommandRunner.flags(),
        ServiceInspectCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    ObjectNameCache objectNameCache = new ObjectNameCache(commandContext, true);
    Instant now = commandContext.clientEnvironment().clock().instant();
    return InspectCommandRunner.run(
        commandContext,
        parsedFlags,
        operands,
        "service",
        reference -> read(commandContext, reference),
        service -> ServiceInspectFormatter.render(service, objectNameCache::network, now));
  }

  private static JsonNode read(CommandContext commandContext, String reference) throws IOException {
    return commandContext
        .api()
        .get(RequestTarget.of("services", reference).with("insertDefaults", "true"));
  }
}
