package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.core.text.Printable;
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
      for (JsonNode warning : context.info().path("Warnings")) {
        if (warning.asText().contains("swarm adopt --check")) {
          context.warn(Printable.lines(warning.asText()));
          return;
        }
      }
    } catch (IOException engineStopped) {
      // The hint must not change the command's result.
    }
  }
}
