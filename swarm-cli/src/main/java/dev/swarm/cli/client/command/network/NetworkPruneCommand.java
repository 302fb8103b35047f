package dev.swarm.cli.client.command.network;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ConfirmationPrompt;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.NetworkBodies;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm network prune}. */
public final class NetworkPruneCommand {
  private static final String WARNING =
      "WARNING! This will remove all custom networks not used by at least one container or"
          + " service.\nAre you sure you want to continue?";

  private NetworkPruneCommand() {}

  public static Command command() {
    return Command.of(
        "network prune",
        "",
        0,
        0,
        "Remove all unused networks",
        List.of(
            Flag.list(
                "filter",
                "filter",
                "Remove only the networks that match a filter (\"label=key=value\")"),
            Flag.toggle("force", "Do not prompt for confirmation").withLetter('f')),
        NetworkPruneCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    RequestTarget requestTarget =
        CommandContext.filtered(
            RequestTarget.of("networks", "prune"), CommandContext.filters(parsedFlags));
    if (!parsedFlags.on("force") && !ConfirmationPrompt.confirm(commandContext, WARNING)) {
      throw new IOException("network prune has been cancelled");
    }
    List<String> removed =
        RecordJson.readResponse(
                NetworkBodies.Pruned.class, commandContext.api().post(requestTarget, null))
            .networksDeleted();
    if (!removed.isEmpty()) {
      commandContext.line("Deleted Networks:");
      removed.forEach(commandContext::line);
      commandContext.line("");
    }
    return 0;
  }
}
