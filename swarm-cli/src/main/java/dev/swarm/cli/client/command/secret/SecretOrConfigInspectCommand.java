package dev.swarm.cli.client.command.secret;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.InspectCommandRunner;
import dev.swarm.cli.client.render.SecretAndConfigInspectFormatter;

/** Implements {@code swarm secret inspect} and {@code swarm config inspect}. */
public final class SecretOrConfigInspectCommand {
  private SecretOrConfigInspectCommand() {}

  public static Command command(SecretOrConfigKind kind) {
    return Command.of(
        kind.noun() + " inspect",
        kind.operand() + " [" + kind.operand() + "...]",
        1,
        Command.ANY,
        "Display detailed information on one or more " + kind.noun() + "s",
        InspectCommandRunner.flags(),
        (commandContext, parsedFlags, operands) ->
            InspectCommandRunner.run(
                commandContext,
                parsedFlags,
                operands,
                kind.noun(),
                reference -> commandContext.api().get(kind.one(reference)),
                kind == SecretOrConfigKind.SECRET
                    ? SecretAndConfigInspectFormatter::secret
                    : SecretAndConfigInspectFormatter::config));
  }
}
