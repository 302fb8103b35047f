package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.http.RequestTarget;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Caches the IDs of the nodes that are not down, so that waiting for several services needs only
 * one node list request per poll.
 */
final class ActiveNodeCache {
  private final CommandContext commandContext;
  private Optional<Set<String>> known = Optional.empty();

  ActiveNodeCache(CommandContext commandContext) {
    this.commandContext = commandContext;
  }

  Set<String> ids() throws IOException {
    if (known.isEmpty()) {
      Set<String> active = new TreeSet<>();
      for (JsonNode node : commandContext.api().get(RequestTarget.of("nodes"))) {
        if (!node.path("Status").path("State").asText().equals("down")) {
          active.add(node.path("ID").asText());
        }
      }
      known = Optional.of(active);
    }
    return known.get();
  }
}
