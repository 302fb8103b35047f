package dev.swarm.cli.client.command.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.framework.ListFlags;
import dev.swarm.cli.client.render.NetworkTable;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm network ls}. */
public final class NetworkLs {
  private NetworkLs() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(ListFlags.all());
    flags.add(Flag.toggle("no-trunc", "Do not truncate the output"));
    return Command.of("network ls", "", 0, 0, "List networks", List.copyOf(flags), NetworkLs::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    JsonNode networks =
        context.api().get(Context.filtered(Target.of("networks"), Context.filters(flags)));
    context.print(NetworkTable.render(networks, ListFlags.format(flags), flags.on("no-trunc")));
    return 0;
  }
}
