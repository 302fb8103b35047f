package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.framework.ListFlags;
import dev.swarm.cli.client.render.NodeTable;
import dev.swarm.cli.http.Target;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm node ls}. */
public final class NodeLs {
  private NodeLs() {}

  public static Command command() {
    return Command.of("node ls", "", 0, 0, "List nodes in the swarm", ListFlags.all(), NodeLs::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    JsonNode nodes =
        context.api().get(Context.filtered(Target.of("nodes"), Context.filters(flags)));
    JsonNode info =
        nodes.isEmpty() || flags.on("quiet")
            ? MissingNode.getInstance()
            : context.info().path("Swarm");
    context.print(NodeTable.render(nodes, info, ListFlags.format(flags)));
    return 0;
  }
}
