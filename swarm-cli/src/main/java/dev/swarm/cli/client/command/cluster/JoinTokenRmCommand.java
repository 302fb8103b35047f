package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.connection.RequestTarget;
import java.util.List;

/** Implements {@code swarm join-token rm}, which revokes join tokens. */
public final class JoinTokenRmCommand {
  private JoinTokenRmCommand() {}

  public static Command command() {
    return Command.of(
        "join-token rm",
        "ID [ID...]",
        1,
        Command.ANY,
        "Revoke join tokens created with 'swarm join-token create'; nodes that have already joined"
            + " are not affected",
        List.of(),
        (commandContext, parsedFlags, operands) ->
            commandContext.forEach(
                operands,
                id -> {
                  commandContext.api().delete(RequestTarget.of("swarm", "join-tokens", id));
                  commandContext.line(id);
                }));
  }
}
