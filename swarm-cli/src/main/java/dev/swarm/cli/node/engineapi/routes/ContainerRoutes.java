package dev.swarm.cli.node.engineapi.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.node.engineapi.http.ApiRejection;
import dev.swarm.cli.node.engineapi.http.Exchange;
import dev.swarm.cli.node.engineapi.http.QueryFilters;
import dev.swarm.cli.node.engineapi.proxy.InnerEngine;
import dev.swarm.worker.api.LocalNodeStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Lists and inspects containers. Adds what the engine cannot know: the ids of swarm networks, and
 * the filter {@code is-task}. Requests that need neither go to the engine unchanged.
 */
final class ContainerRoutes {
  private static final String IS_TASK = "is-task";
  private static final String TASK_LABEL = "com.docker.swarm.task.id";

  private final LocalMembership node;
  private final Optional<InnerEngine> engine;

  ContainerRoutes(LocalMembership node, Optional<InnerEngine> engine) {
    this.node = node;
    this.engine = engine;
  }

  void inspect(Exchange exchange) throws IOException {
    NetworkIds ids = networkIds();
    if (ids.isEmpty()) {
      exchange.passOn();
      return;
    }
    JsonNode container = engine.orElseThrow().get(exchange.target());
    ids.translate(container);
    exchange.reply(200, container);
  }

  void list(Exchange exchange) throws IOException {
    NetworkIds ids = networkIds();
    boolean mayFilterTasks = exchange.parameter("filters").orElse("").contains(IS_TASK);
    if (engine.isEmpty() || (ids.isEmpty() && !mayFilterTasks)) {
      exchange.passOn();
      return;
    }
    QueryFilters filters = QueryFilters.of(exchange);
    Optional<Boolean> tasks = isTask(filters.get(IS_TASK));
    ArrayNode out = JsonNodeFactory.instance.arrayNode();
    String target = target(exchange, ids.forEngine(filters.with(IS_TASK, List.of())));
    for (JsonNode container : engine.get().get(target)) {
      if (tasks.isEmpty() || tasks.get() == container.path("Labels").has(TASK_LABEL)) {
        ids.translate(container);
        out.add(container);
      }
    }
    exchange.reply(200, out);
  }

  private NetworkIds networkIds() {
    return engine.isEmpty() || node.status().state() == LocalNodeStatus.State.INACTIVE
        ? NetworkIds.NONE
        : new NetworkIds(new LocalNetworks(engine.get()).swarmInstances());
  }

  private static Optional<Boolean> isTask(List<String> values) {
    if (values.isEmpty()) {
      return Optional.empty();
    }
    String word = String.join(",", values);
    return switch (word) {
      case "1", "t", "T", "true", "TRUE", "True" -> Optional.of(true);
      case "0", "f", "F", "false", "FALSE", "False" -> Optional.of(false);
      default -> throw ApiRejection.badRequest("invalid filter 'is-task=" + word + "'");
    };
  }

  private static String target(Exchange exchange, QueryFilters filters) {
    StringBuilder query = new StringBuilder("?filters=").append(filters.encoded());
    for (String name : List.of("all", "limit", "size", "since", "before")) {
      exchange
          .parameter(name)
          .ifPresent(value -> query.append("&" + name + "=" + LocalNetworks.escaped(value)));
    }
    return exchange.request().getHttpURI().getPath() + query;
  }
}
