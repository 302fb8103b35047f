package dev.swarm.cli.client.command.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.InspectCommandRunner;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm network inspect}. */
public final class NetworkInspectCommand {
  private NetworkInspectCommand() {}

  public static Command command() {
    return Command.of(
        "network inspect",
        "NETWORK [NETWORK...]",
        1,
        Command.ANY,
        "Display detailed information on one or more networks",
        List.of(
            Flag.value("format", "string", "\"json\" or a Go template").withLetter('f'),
            Flag.toggle("verbose", "Verbose output for diagnostics").withLetter('v')),
        NetworkInspectCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    return InspectCommandRunner.run(
        commandContext,
        parsedFlags,
        operands,
        "network",
        reference -> read(commandContext, parsedFlags, reference),
        network -> InspectOutputFormatter.render(List.of(network), ""));
  }

  private static JsonNode read(
      CommandContext commandContext, ParsedFlags parsedFlags, String reference) throws IOException {
    RequestTarget requestTarget = RequestTarget.of("networks", reference);
    return commandContext
        .api()
        .get(parsedFlags.on("verbose") ? requestTarget.with("verbose", "true") : requestTarget);
  }
}
