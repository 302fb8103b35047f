package dev.swarm.cli.daemon.api.routes.event;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.HttpBodyCodec;
import dev.swarm.cli.daemon.api.routes.network.EngineNetworkLookup;
import java.util.HashMap;
import java.util.Map;

/**
 * Rewrites the container engine's events about a swarm network to use the swarm's network ID and
 * driver. Each instance serves one event stream and is not thread-safe.
 */
final class NetworkEventTranslator {
  private final EngineNetworkLookup networks;

  /** Networks by engine ID, cached because a destroyed network can no longer be looked up. */
  private final Map<String, JsonNode> known = new HashMap<>();

  NetworkEventTranslator(EngineNetworkLookup networks) {
    this.networks = networks;
  }

  /**
   * Returns a JSON event from the container engine with the swarm's network ID and driver. Events
   * that are not about a swarm network are unchanged.
   */
  String translate(String line) {
    if (!line.contains("\"Type\":\"network\"")) {
      return line;
    }
    JsonNode event = HttpBodyCodec.parse(line);
    String engineId = event.at("/Actor/ID").asText();
    if (!known.containsKey(engineId)) {
      refresh();
    }
    JsonNode network =
        event.path("Action").asText().equals("destroy")
            ? known.remove(engineId)
            : known.get(engineId);
    if (network == null || !(event.path("Actor") instanceof ObjectNode actor)) {
      return line;
    }
    actor.set("ID", network.get("Id"));
    actor.withObjectProperty("Attributes").set("type", network.get("Driver"));
    return event.toString();
  }

  private void refresh() {
    try {
      for (JsonNode local : networks.swarmInstances()) {
        known.put(local.path("Id").asText(), EngineNetworkLookup.asSwarmNetwork(local));
      }
    } catch (ApiErrorException engineStopped) {
      // The event is still delivered, with the engine's id.
    }
  }
}
