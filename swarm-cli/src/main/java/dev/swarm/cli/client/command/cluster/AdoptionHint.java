package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.WireMarker;
import java.io.IOException;

/**
 * Points to {@code swarm adopt} after an init or join on a machine whose engine is in a Docker
 * swarm. That is not an error, because two swarms can share a machine on different ports.
 */
final class AdoptionHint {
  private AdoptionHint() {}

  /** Prints the daemon's warning about the Docker swarm, if it has one. */
  static void print(CommandContext context) {
    try {
      for (String warning :
          RecordJson.readResponse(ApiViews.Info.class, context.info()).warnings()) {
        if (WireMarker.ADOPTION_HINT.isIn(warning)) {
          context.warn(Printable.lines(warning));
          return;
        }
      }
    } catch (IOException engineStopped) {
      // The hint must not change the command's result.
    }
  }
}
