package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.render.UpgradeOrderPage;
import dev.swarm.cli.http.Target;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm node upgrade-order}, which shows the node to upgrade next. */
public final class NodeUpgradeOrder {
  private NodeUpgradeOrder() {}

  public static Command command() {
    return Command.of(
        "node upgrade-order",
        "",
        0,
        0,
        "Show which node to upgrade next",
        List.of(),
        NodeUpgradeOrder::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    context.print(UpgradeOrderPage.render(context.api().get(Target.of("nodes"))));
    return 0;
  }
}
