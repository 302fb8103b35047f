package dev.swarm.cli.daemon.api.routes.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Translates network IDs between the container engine and clients. The engine has its own ID for
 * each swarm network, but clients must see only the swarm's ID.
 */
public final class NetworkIdTranslator {
  static final NetworkIdTranslator NONE = new NetworkIdTranslator(List.of());

  private static final String FILTER = "network";

  private final Map<String, String> swarmIds = new LinkedHashMap<>();

  public NetworkIdTranslator(List<JsonNode> instances) {
    for (JsonNode local : instances) {
      EngineNetworkLookup.swarmId(local)
          .ifPresent(id -> swarmIds.put(local.path("Id").asText(), id));
    }
  }

  public boolean isEmpty() {
    return swarmIds.isEmpty();
  }

  /** Replaces the engine's network IDs in a container's JSON with swarm IDs. */
  public void translate(JsonNode container) {
    for (JsonNode endpoint : container.at("/NetworkSettings/Networks")) {
      if (endpoint instanceof ObjectNode object) {
        ContainerAliasRewriter.show(object);
      }
      String id = swarmIds.get(endpoint.path("NetworkID").asText());
      if (id != null && endpoint instanceof ObjectNode object) {
        object.put("NetworkID", id);
      }
    }
  }

  /**
   * Returns filters for the container engine, which does not know swarm network IDs: the {@code
   * network} filter also gets the engine's ID for each of them.
   */
  public QueryFilters forEngine(QueryFilters filters) {
    if (!filters.has(FILTER)) {
      return filters;
    }
    List<String> networks = new ArrayList<>(filters.get(FILTER));
    swarmIds.forEach((engineId, swarmId) -> {
      if (filters.get(FILTER).stream().anyMatch(text -> EngineNetworkLookup.isId(text, swarmId))) {
        networks.add(engineId);
      }
    });
    return filters.with(FILTER, networks);
  }
}
