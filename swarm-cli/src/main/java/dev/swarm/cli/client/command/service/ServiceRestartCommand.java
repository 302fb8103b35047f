package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.v1.MovePlan;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm service restart}. */
public final class ServiceRestartCommand {
  private ServiceRestartCommand() {}

  public static Command command() {
    return Command.of(
        "service restart",
        "SERVICE",
        1,
        1,
        "Restart a service's tasks under its update policy, without changing the service",
        List.of(
            Flag.toggle("detach", "Do not wait until the tasks have restarted").withLetter('d'),
            Flag.value("node", "node", "Restart only the tasks on this node").notEmpty(),
            Flag.toggle("quiet", "Wait without showing progress").withLetter('q')),
        ServiceRestartCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String service = operands.getFirst();
    RequestTarget target = RequestTarget.of("services", service, "restart");
    if (parsedFlags.has("node")) {
      target = target.with("node", commandContext.nodeReference(parsedFlags.text("node")));
    }
    MovePlan plan = TaskMoveWaiter.start(commandContext, target, null);
    commandContext.line(service);
    if (parsedFlags.on("detach")) {
      return 0;
    }
    boolean quiet = parsedFlags.on("quiet");
    List<String> problems = TaskMoveWaiter.await(commandContext, plan, quiet);
    if (problems.isEmpty() && !quiet) {
      commandContext.line("Restarted " + RebalanceCommand.tasks(plan.getMovesCount()) + ".");
    }
    return TaskMoveWaiter.report(commandContext, problems);
  }
}
