package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.ObjectIdResolver;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Named;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Resolves network, secret and config names to IDs through the daemon's API. */
public final class ApiObjectIdResolver implements ObjectIdResolver {
  private final ApiClient api;

  public ApiObjectIdResolver(ApiClient api) {
    this.api = api;
  }

  @Override
  public String networkId(String name) throws IOException {
    JsonNode network = api.get(RequestTarget.of("networks", name).with("scope", "swarm"));
    return Named.of(network).id();
  }

  @Override
  public Map<String, String> secretIds(List<String> names) throws IOException {
    return ids("secrets", names);
  }

  @Override
  public Map<String, String> configIds(List<String> names) throws IOException {
    return ids("configs", names);
  }

  private Map<String, String> ids(String kind, List<String> names) throws IOException {
    ObjectNode filters = Json.object();
    names.forEach(name -> CommandContext.filter(filters, "name", name));
    Map<String, String> ids = new HashMap<>();
    for (JsonNode object : api.get(CommandContext.filtered(RequestTarget.of(kind), filters))) {
      Named named = Named.of(object);
      ids.put(named.spec().name(), named.id());
    }
    return ids;
  }
}
