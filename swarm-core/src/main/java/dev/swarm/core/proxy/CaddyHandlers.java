package dev.swarm.core.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Builds the handlers of Caddy's routes. Each method returns the new object, for its settings. */
final class CaddyHandlers {
  private CaddyHandlers() {}

  static ObjectNode create(String name) {
    return JsonNodeFactory.instance.objectNode().put("handler", name);
  }

  static ObjectNode add(ArrayNode handlers, String name) {
    ObjectNode handler = create(name);
    handlers.add(handler);
    return handler;
  }

  /** Gives a route its only handler. */
  static ObjectNode set(ObjectNode route, String name) {
    return add(route.putArray("handle"), name);
  }

  static ObjectNode respond(ObjectNode route, int status) {
    return set(route, "static_response").put("status_code", status);
  }

  /** Adds a handler with one route, and returns that route. */
  static ObjectNode addSubroute(ArrayNode handlers) {
    return add(handlers, "subroute").putArray("routes").addObject();
  }
}
