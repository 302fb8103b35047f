package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.framework.ListFlags;
import dev.swarm.cli.client.render.ServiceTable;
import dev.swarm.cli.http.Target;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm service ls}. */
public final class ServiceLs {
  private ServiceLs() {}

  public static Command command() {
    return Command.of("service ls", "", 0, 0, "List services", ListFlags.all(), ServiceLs::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    Target target = Context.filtered(Target.of("services"), Context.filters(flags));
    JsonNode services =
        context.api().get(flags.on("quiet") ? target : target.with("status", "true"));
    context.print(ServiceTable.render(services, ListFlags.format(flags)));
    return 0;
  }
}
