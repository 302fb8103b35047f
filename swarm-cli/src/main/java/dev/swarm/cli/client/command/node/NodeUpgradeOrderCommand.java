package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.UpgradeOrderFormatter;
import dev.swarm.cli.connection.RequestTarget;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm node upgrade-order}, which shows the node to upgrade next. */
public final class NodeUpgradeOrderCommand {
  private NodeUpgradeOrderCommand() {}

  public static Command command() {
    return Command.of(
        "node upgrade-order",
        "",
        0,
        0,
        "Show which node to upgrade next",
        List.of(),
        NodeUpgradeOrderCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    commandContext.print(
        UpgradeOrderFormatter.render(commandContext.api().get(RequestTarget.of("nodes"))));
    return 0;
  }
}
