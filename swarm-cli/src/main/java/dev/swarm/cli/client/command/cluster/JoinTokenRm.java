package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.http.Target;
import java.util.List;

/** Implements {@code swarm join-token rm}. */
public final class JoinTokenRm {
  private JoinTokenRm() {}

  public static Command command() {
    return Command.of(
        "join-token rm",
        "ID [ID...]",
        1,
        Command.ANY,
        "Revoke join tokens created with 'swarm join-token create'; nodes that have already joined"
            + " are not affected",
        List.of(),
        (context, flags, operands) ->
            context.forEach(
                operands,
                id -> {
                  context.api().delete(Target.of("swarm", "join-tokens", id));
                  context.line(id);
                }));
  }
}
