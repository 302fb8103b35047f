package dev.swarm.cli.daemon.api.routes.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmOperations;
import dev.swarm.worker.api.LocalNodeStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Serves container list and inspect requests. It replaces the container engine's network IDs with
 * the swarm's, and implements the {@code is-task} filter. Requests that need neither are proxied
 * unchanged.
 */
public final class ContainerRoutes {
  private static final String IS_TASK = "is-task";
  private static final String TASK_LABEL = "com.docker.swarm.task.id";

  private final LocalSwarmOperations node;
  private final Optional<LocalEngineClient> engine;

  public ContainerRoutes(LocalSwarmOperations node, Optional<LocalEngineClient> engine) {
    this.node = node;
    this.engine = engine;
  }

  public void inspect(ApiExchange apiExchange) throws IOException {
    NetworkIdTranslator ids = networkIds();
    if (ids.isEmpty()) {
      apiExchange.proxyToEngine();
      return;
    }
    JsonNode container = engine.orElseThrow().get(apiExchange.target());
    ids.translate(container);
    apiExchange.reply(200, container);
  }

  public void list(ApiExchange apiExchange) throws IOException {
    NetworkIdTranslator ids = networkIds();
    boolean mayFilterTasks = apiExchange.parameter("filters").orElse("").contains(IS_TASK);
    if (engine.isEmpty() || (ids.isEmpty() && !mayFilterTasks)) {
      apiExchange.proxyToEngine();
      return;
    }
    QueryFilters filters = QueryFilters.of(apiExchange);
    Optional<Boolean> tasks = isTask(filters.get(IS_TASK));
    ArrayNode out = JsonNodeFactory.instance.arrayNode();
    String target = target(apiExchange, ids.forEngine(filters.with(IS_TASK, List.of())));
    for (JsonNode container : engine.get().get(target)) {
      if (tasks.isEmpty() || tasks.get() == container.path("Labels").has(TASK_LABEL)) {
        ids.translate(container);
        out.add(container);
      }
    }
    apiExchange.reply(200, out);
  }

  private NetworkIdTranslator networkIds() {
    return engine.isEmpty() || node.currentStatus().state() == LocalNodeStatus.State.INACTIVE
        ? NetworkIdTranslator.NONE
        : new NetworkIdTranslator(new EngineNetworkLookup(engine.get()).swarmInstances());
  }

  private static Optional<Boolean> isTask(List<String> values) {
    if (values.isEmpty()) {
      return Optional.empty();
    }
    String word = String.join(",", values);
    return switch (word) {
      case "1", "t", "T", "true", "TRUE", "True" -> Optional.of(true);
      case "0", "f", "F", "false", "FALSE", "False" -> Optional.of(false);
      default -> throw ApiErrorException.badRequest("invalid filter 'is-task=" + word + "'");
    };
  }

  private static String target(ApiExchange apiExchange, QueryFilters filters) {
    StringBuilder query = new StringBuilder("?filters=").append(filters.encoded());
    for (String name : List.of("all", "limit", "size", "since", "before")) {
      apiExchange
          .parameter(name)
          .ifPresent(value -> query.append("&" + name + "=" + EngineNetworkLookup.escaped(value)));
    }
    return apiExchange.request().getHttpURI().getPath() + query;
  }
}
