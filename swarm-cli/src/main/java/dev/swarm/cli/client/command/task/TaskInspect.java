package dev.swarm.cli.client.command.task;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Inspect;
import dev.swarm.cli.client.render.Inspection;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Flag;
import java.util.List;

/** Implements {@code swarm task inspect}. */
public final class TaskInspect {
  private TaskInspect() {}

  public static Command command() {
    return Command.of(
        "task inspect",
        "TASK [TASK...]",
        1,
        Command.ANY,
        "Display detailed information on one or more tasks",
        List.of(Flag.value("format", "string", "\"json\" or a Go template").or('f')),
        (context, flags, operands) ->
            Inspect.run(
                context,
                flags,
                operands,
                "task",
                reference -> context.api().get(Target.of("tasks", reference)),
                task -> Inspection.render(List.of(task), "")));
  }
}
