package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.task.TaskListPrinter;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm service ps}. */
public final class ServicePsCommand {
  private ServicePsCommand() {}

  public static Command command() {
    return Command.of(
        "service ps",
        "SERVICE [SERVICE...]",
        1,
        Command.ANY,
        "List the tasks of one or more services",
        TaskListPrinter.flags(),
        ServicePsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    ObjectNode filters = CommandContext.filters(parsedFlags);
    List<String> missing = new ArrayList<>();
    for (String reference : operands) {
      try {
        CommandContext.filter(
            filters, "service", ApiViews.Named.of(commandContext.service(reference)).id());
      } catch (DaemonErrorException e) {
        if (!e.notFound()) {
          throw e;
        }
        missing.add("no such service: " + reference);
      }
    }
    if (missing.size() < operands.size()) {
      resolveNodes(commandContext, filters);
      JsonNode tasks =
          commandContext.api().get(CommandContext.filtered(RequestTarget.of("tasks"), filters));
      TaskListPrinter.print(commandContext, parsedFlags, tasks);
    }
    missing.forEach(message -> commandContext.err().print(message + "\n"));
    return missing.isEmpty() ? 0 : 1;
  }

  private static void resolveNodes(CommandContext commandContext, ObjectNode filters)
      throws IOException {
    if (filters.path("node") instanceof ObjectNode nodes && nodes.has("self")) {
      nodes.remove("self");
      nodes.put(commandContext.nodeReference("self"), true);
    }
  }
}
