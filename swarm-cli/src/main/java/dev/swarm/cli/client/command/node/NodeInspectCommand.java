package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.InspectCommandRunner;
import dev.swarm.cli.client.render.NodeInspectFormatter;

/** Implements {@code swarm node inspect}. */
public final class NodeInspectCommand {
  private NodeInspectCommand() {}

  public static Command command() {
    return Command.of(
        "node inspect",
        "self|NODE [NODE...]",
        1,
        Command.ANY,
        "Display detailed information on one or more nodes",
        InspectCommandRunner.flags(),
        (commandContext, parsedFlags, operands) ->
            InspectCommandRunner.run(
                commandContext,
                parsedFlags,
                operands,
                "node",
                reference -> commandContext.node(commandContext.nodeReference(reference)),
                NodeInspectFormatter::render));
  }
}
