package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ListCommandFlags;
import dev.swarm.cli.client.command.framework.ListWithStates;
import dev.swarm.cli.client.render.NodeTableFormatter;
import dev.swarm.cli.connection.RequestTarget;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm node ls}. */
public final class NodeLsCommand {
  private NodeLsCommand() {}

  public static Command command() {
    return Command.of(
        "node ls", "", 0, 0, "List nodes in the swarm", ListCommandFlags.all(), NodeLsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    RequestTarget target =
        CommandContext.filtered(RequestTarget.of("nodes"), CommandContext.filters(parsedFlags));
    String format = ListCommandFlags.format(parsedFlags);
    ListWithStates nodes = ListWithStates.read(commandContext, target, "Nodes", format);
    JsonNode info =
        nodes.objects().isEmpty() || parsedFlags.on("quiet")
            ? MissingNode.getInstance()
            : commandContext.info().path("Swarm");
    commandContext.print(NodeTableFormatter.render(nodes.objects(), info, nodes.states(), format));
    return 0;
  }
}
