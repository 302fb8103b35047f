package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.framework.ListFlags;
import dev.swarm.cli.client.render.InvitationTable;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm join-token ls}. */
public final class JoinTokenLs {
  private JoinTokenLs() {}

  public static Command command() {
    List<Flag> flags =
        ListFlags.all().stream().filter(flag -> !flag.name().equals("filter")).toList();
    return Command.of(
        "join-token ls",
        "",
        0,
        0,
        "List the join tokens created with 'swarm join-token create'",
        flags,
        JoinTokenLs::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    JsonNode tokens = context.api().get(Target.of("swarm", "join-tokens"));
    context.print(
        InvitationTable.render(
            tokens, ListFlags.format(flags), context.surroundings().clock().instant()));
    return 0;
  }
}
