package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.task.TaskListPrinter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.json.ApiViews.TaskView;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.operation.deploy.StackNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Implements {@code swarm stack ps}. */
public final class StackPsCommand {
  private StackPsCommand() {}

  public static Command command() {
    return Command.of(
        "stack ps",
        "STACK",
        1,
        1,
        "List the tasks in the stack",
        TaskListPrinter.flags(),
        StackPsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    StackNamespace stackNamespace = StackResourceFetcher.named(operands.getFirst());
    StackResourceFetcher fetcher = new StackResourceFetcher(commandContext, stackNamespace);
    RequestTarget requestTarget = fetcher.target("tasks", CommandContext.filters(parsedFlags));
    commandContext
        .api()
        .prefetch(List.of(fetcher.target("services", Json.object()), requestTarget));
    Set<String> services = new TreeSet<>();
    for (JsonNode service : fetcher.all("services")) {
      services.add(Named.of(service).id());
    }
    // Skip the tasks of removed services: they remain for a while, and their names cannot be
    // resolved.
    List<JsonNode> tasks = new ArrayList<>();
    for (JsonNode task : commandContext.api().get(requestTarget)) {
      if (services.contains(RecordJson.readResponse(TaskView.class, task).serviceId())) {
        tasks.add(task);
      }
    }
    if (tasks.isEmpty()) {
      throw new IOException("nothing found in stack: " + stackNamespace.name());
    }
    TaskListPrinter.print(commandContext, parsedFlags, tasks);
    return 0;
  }
}
