package dev.swarm.cli.client.command.network;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ConfirmationPrompt;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.NetworkBodies;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm network rm}. */
public final class NetworkRmCommand {
  private static final String INGRESS_WARNING =
      "WARNING! Without the routing-mesh network, services cannot publish ports in ingress mode.\n"
          + "Are you sure you want to continue?";

  private NetworkRmCommand() {}

  public static Command command() {
    return Command.of(
        "network rm",
        "NETWORK [NETWORK...]",
        1,
        Command.ANY,
        "Remove one or more networks",
        List.of(Flag.toggle("force", "Do not fail if the network does not exist").withLetter('f')),
        NetworkRmCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    return commandContext.forEach(
        operands, reference -> remove(commandContext, parsedFlags, reference));
  }

  private static void remove(
      CommandContext commandContext, ParsedFlags parsedFlags, String reference) throws IOException {
    RequestTarget requestTarget = RequestTarget.of("networks", reference);
    try {
      if (commandContext.get(NetworkBodies.Inspected.class, requestTarget).ingress()
          && !ConfirmationPrompt.confirm(commandContext, INGRESS_WARNING)) {
        return;
      }
      commandContext.api().delete(requestTarget);
    } catch (DaemonErrorException e) {
      if (parsedFlags.on("force") && e.notFound()) {
        return;
      }
      throw e;
    }
    commandContext.line(reference);
  }
}
