package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.task.TaskListPrinter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm node ps}. */
public final class NodePsCommand {
  private NodePsCommand() {}

  public static Command command() {
    return Command.of(
        "node ps",
        "[NODE...]",
        0,
        Command.ANY,
        "List the tasks of one or more nodes (default this node)",
        TaskListPrinter.flags(),
        NodePsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    List<JsonNode> tasks = new ArrayList<>();
    int code =
        commandContext.forEach(
            operands.isEmpty() ? List.of("self") : operands,
            reference -> {
              JsonNode node = commandContext.node(commandContext.nodeReference(reference));
              ObjectNode filters = CommandContext.filters(parsedFlags);
              CommandContext.filter(filters, "node", ApiViews.Named.of(node).id());
              commandContext
                  .api()
                  .get(CommandContext.filtered(RequestTarget.of("tasks"), filters))
                  .forEach(tasks::add);
            });
    if (code == 0 || !tasks.isEmpty()) {
      TaskListPrinter.print(commandContext, parsedFlags, tasks);
    }
    return code;
  }
}
