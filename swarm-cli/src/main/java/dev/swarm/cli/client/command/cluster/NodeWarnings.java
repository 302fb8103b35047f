package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.WireMarker;
import java.io.IOException;
import java.util.List;

/**
 * Prints the daemon's warnings that concern an init, a join or a new address. They are no errors:
 * two swarms can share a machine on different ports, and NAT can forward an address to it.
 */
public final class NodeWarnings {
  private NodeWarnings() {}

  /** Points to {@code swarm adopt} if the machine's engine is in a Docker swarm. */
  static void printAdoptionHint(CommandContext context) {
    print(context, List.of(WireMarker.ADOPTION_HINT));
  }

  /** Warns if the machine does not have the node's address. */
  public static void printAddressWarning(CommandContext context) {
    print(context, List.of(WireMarker.FOREIGN_ADDRESS));
  }

  static void printAll(CommandContext context) {
    print(context, List.of(WireMarker.ADOPTION_HINT, WireMarker.FOREIGN_ADDRESS));
  }

  private static void print(CommandContext context, List<WireMarker> kinds) {
    try {
      for (String warning :
          RecordJson.readResponse(ApiViews.Info.class, context.info()).warnings()) {
        if (kinds.stream().anyMatch(kind -> kind.isIn(warning))) {
          context.warn(Printable.lines(warning));
        }
      }
    } catch (IOException engineStopped) {
      // A warning must not change the command's result.
    }
  }
}
