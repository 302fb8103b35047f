package dev.swarm.cli.client.command.task;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.InspectCommandRunner;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.util.List;

/** Implements {@code swarm task inspect}. */
public final class TaskInspectCommand {
  private TaskInspectCommand() {}

  public static Command command() {
    return Command.of(
        "task inspect",
        "TASK [TASK...]",
        1,
        Command.ANY,
        "Display detailed information on one or more tasks",
        List.of(Flag.value("format", "string", "\"json\" or a Go template").withLetter('f')),
        (commandContext, parsedFlags, operands) ->
            InspectCommandRunner.run(
                commandContext,
                parsedFlags,
                operands,
                "task",
                reference -> commandContext.api().get(RequestTarget.of("tasks", reference)),
                task -> InspectOutputFormatter.render(List.of(task), "")));
  }
}
