package dev.swarm.cli.client.command.task;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm task ls}, which lists all tasks in the cluster. */
public final class TaskLsCommand {
  private TaskLsCommand() {}

  public static Command command() {
    return Command.of(
        "task ls", "", 0, 0, "List tasks", TaskListPrinter.flags(), TaskLsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    RequestTarget requestTarget =
        CommandContext.filtered(RequestTarget.of("tasks"), CommandContext.filters(parsedFlags));
    TaskListPrinter.print(commandContext, parsedFlags, commandContext.api().get(requestTarget));
    return 0;
  }
}
