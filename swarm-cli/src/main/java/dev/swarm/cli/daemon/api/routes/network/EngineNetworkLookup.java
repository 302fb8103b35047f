package dev.swarm.cli.daemon.api.routes.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.core.model.Network;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Looks up networks in the local container engine, and recognizes by their labels those that were
 * created there to implement a swarm network.
 */
public final class EngineNetworkLookup {
  /** The shortest prefix accepted as a network ID; a shorter one could be a network's name. */
  private static final int SHORT_ID = 12;

  private final LocalEngineClient engine;

  public EngineNetworkLookup(LocalEngineClient engine) {
    this.engine = engine;
  }

  /** Returns the ID of the swarm network that this engine network implements, if any. */
  static Optional<String> swarmId(JsonNode local) {
    String id = local.path("Labels").path(Network.ID_LABEL).asText();
    return id.isEmpty() ? Optional.empty() : Optional.of(id);
  }

  /**
   * Rewrites the JSON of a container engine network to show the ID, scope and driver of the swarm
   * network that it implements. Returns a copy, or {@code local} if it implements none.
   */
  public static JsonNode asSwarmNetwork(JsonNode local) {
    Optional<String> id = swarmId(local);
    if (id.isEmpty()) {
      return local;
    }
    ObjectNode out = local.deepCopy();
    ObjectNode labels = out.withObject("/Labels");
    out.put("Id", id.get()).put("Scope", "swarm");
    out.put("Driver", labels.path(Network.DRIVER_LABEL).asText());
    labels.remove(List.of(Network.ID_LABEL, Network.NODE_LABEL, Network.DRIVER_LABEL));
    return out;
  }

  /**
   * Finds an engine network by its name, its engine ID or its swarm network's ID. Ignores ID
   * prefixes that are short enough to be the name of a swarm network that the engine lacks.
   */
  public Optional<JsonNode> find(String name) {
    return inspect(name)
        .filter(local -> !isShortPrefix(name, local))
        .or(() ->
            swarmInstances().stream()
                .filter(local -> swarmId(local).filter(id -> isId(name, id)).isPresent())
                .findFirst()
                .flatMap(this::inspectListed));
  }

  /** The worker removes an unused instance of a swarm network at any time, even after a listing. */
  private Optional<JsonNode> inspectListed(JsonNode listed) {
    return inspect(listed.path("Name").asText());
  }

  /** Returns the engine's match for a name or ID prefix; empty if it has none or several. */
  private Optional<JsonNode> inspect(String name) {
    try {
      return Optional.of(engine.get("/networks/" + escaped(name)));
    } catch (ApiErrorException e) {
      if (e.status() == 404 || (e.status() == 400 && e.message().contains("ID prefix"))) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static boolean isShortPrefix(String text, JsonNode local) {
    return text.length() < SHORT_ID
        && local.path("Id").asText().startsWith(text)
        && !local.path("Name").asText().equals(text);
  }

  /** Whether {@code text} is the full or the short form of a swarm network's id. */
  public static boolean isId(String text, String id) {
    return id.equals(text) || (text.length() >= SHORT_ID && id.startsWith(text));
  }

  /**
   * Lists the networks that were created in the local container engine to implement swarm networks.
   */
  public List<JsonNode> swarmInstances() {
    return engine.get(labelled(Network.ID_LABEL)).valueStream().toList();
  }

  private static String labelled(String label) {
    return "/networks?filters=" + new QueryFilters(Map.of("label", List.of(label))).encoded();
  }

  /** Lists the engine's networks; none if the engine does not answer. */
  JsonNode listIfAnswering(String target) {
    return engine.getOr(target, _ -> JsonNodeFactory.instance.arrayNode());
  }

  Optional<JsonNode> localInstanceOf(String id) {
    JsonNode found = listIfAnswering(labelled(Network.ID_LABEL + "=" + id));
    return found.isEmpty() ? Optional.empty() : inspectListed(found.path(0));
  }

  JsonNode container(String name) {
    return engine.get("/containers/" + escaped(name) + "/json");
  }

  void disconnect(String network, String container) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("Container", container);
    var _ = engine.post("/networks/" + escaped(network) + "/disconnect", body);
  }

  public static String escaped(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
