package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.ServiceView;
import dev.swarm.cli.json.ApiViews.TaskView;
import dev.swarm.cli.json.RecordJson;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm service logs}, for a service or a single task. */
public final class ServiceLogsCommand {
  private ServiceLogsCommand() {}

  public static Command command() {
    return Command.of(
        "service logs",
        "SERVICE|TASK",
        1,
        1,
        "Fetch the logs of a service or task",
        ServiceLogPrinter.flags(),
        ServiceLogsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String reference = operands.getFirst();
    ServiceView service;
    try {
      service = RecordJson.readResponse(ServiceView.class, commandContext.service(reference));
    } catch (DaemonErrorException e) {
      if (!e.notFound()) {
        throw e;
      }
      return ofTask(commandContext, parsedFlags, reference);
    }

    new ServiceLogPrinter(commandContext, parsedFlags)
        .print("services", reference, service.spec().taskTemplate(), service.slots());
    return 0;
  }

  private static int ofTask(
      CommandContext commandContext, ParsedFlags parsedFlags, String reference) throws IOException {
    TaskView task;
    try {
      task = commandContext.get(TaskView.class, RequestTarget.of("tasks", reference));
    } catch (DaemonErrorException e) {
      if (!e.notFound()) {
        throw e;
      }
      throw new IOException("no such task or service: " + reference, e);
    }
    new ServiceLogPrinter(commandContext, parsedFlags)
        .print("tasks", reference, task.spec(), task.slot());
    return 0;
  }
}
