package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Inspect;
import dev.swarm.cli.client.render.NodePage;

/** Implements {@code swarm node inspect}. */
public final class NodeInspect {
  private NodeInspect() {}

  public static Command command() {
    return Command.of(
        "node inspect",
        "self|NODE [NODE...]",
        1,
        Command.ANY,
        "Display detailed information on one or more nodes",
        Inspect.flags(),
        (context, flags, operands) ->
            Inspect.run(
                context,
                flags,
                operands,
                "node",
                reference -> context.node(context.nodeReference(reference)),
                NodePage::render));
  }
}
