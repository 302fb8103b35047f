package dev.swarm.cli.client.command.secret;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.InspectSupport;
import dev.swarm.cli.client.render.SecretAndConfigPage;

/** Implements {@code swarm secret inspect} and {@code swarm config inspect}. */
public final class SecretOrConfigInspectCommand {
  private SecretOrConfigInspectCommand() {}

  public static Command command(SecretOrConfig kind) {
    return Command.of(
        kind.noun() + " inspect",
        kind.operand() + " [" + kind.operand() + "...]",
        1,
        Command.ANY,
        "Display detailed information on one or more " + kind.noun() + "s",
        InspectSupport.flags(),
        (commandContext, parsedFlags, operands) ->
            InspectSupport.run(
                commandContext,
                parsedFlags,
                operands,
                kind.noun(),
                reference -> commandContext.api().get(kind.one(reference)),
                kind == SecretOrConfig.SECRET
                    ? SecretAndConfigPage::secret
                    : SecretAndConfigPage::config));
  }
}
