package dev.swarm.cli.client.command.secret;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.terminal.Flag;
import java.util.List;

/** Implements {@code swarm secret rm} and {@code swarm config rm}. */
public final class SecretOrConfigRmCommand {
  private SecretOrConfigRmCommand() {}

  public static Command command(SecretOrConfigKind kind) {
    return Command.of(
        kind.noun() + " rm",
        kind.operand() + " [" + kind.operand() + "...]",
        1,
        Command.ANY,
        "Remove one or more " + kind.noun() + "s",
        List.<Flag>of(),
        (commandContext, parsedFlags, operands) ->
            commandContext.forEach(
                operands,
                reference -> {
                  commandContext.warn(commandContext.api().delete(kind.one(reference)));
                  commandContext.line(reference);
                }));
  }
}
