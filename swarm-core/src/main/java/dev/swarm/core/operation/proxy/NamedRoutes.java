package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.Sha256;
import java.util.function.Consumer;

/** The routes that backends share, because the configuration must fit into one Raft entry. */
record NamedRoutes(ObjectNode server) {
  /** Lets {@code handlers} write a route, unless the name is defined already. */
  void define(String name, Consumer<ArrayNode> handlers) {
    ObjectNode routes = server.withObject("/named_routes");
    if (!routes.has(name)) {
      handlers.accept(routes.putObject(name).putArray("handle"));
    }
  }

  /** Defines a route, and returns the handler that calls it. */
  ObjectNode invoke(String name, Consumer<ArrayNode> handlers) {
    define(name, handlers);
    return CaddyHandlers.create("invoke").put("name", name);
  }

  /** Returns a handler that calls {@code handler}. Its name changes with its content. */
  ObjectNode invoke(ObjectNode handler) {
    return invoke(
        Sha256.hex(handler.toString()).substring(0, 16), handlers -> handlers.add(handler));
  }
}
