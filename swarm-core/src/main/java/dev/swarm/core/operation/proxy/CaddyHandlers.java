package dev.swarm.core.operation.proxy;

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

  /** Adds a route with one handler, and returns that route. */
  static ObjectNode addRoute(ArrayNode routes, ObjectNode handler) {
    ObjectNode route = routes.addObject();
    route.putArray("handle").add(handler);
    return route;
  }

  /** Adds a route for the errors that match {@code pattern}, and returns that route. */
  static ObjectNode onError(ArrayNode routes, String pattern, ObjectNode handler) {
    ObjectNode route = addRoute(routes, handler);
    matchError(route.withObject("/match/0"), pattern);
    return route;
  }

  static void matchError(ObjectNode match, String pattern) {
    match.withObject("/vars_regexp/{http.error.message}").put("pattern", pattern);
  }

  /** Adds a route that raises the error again. Caddy would otherwise call the next handler. */
  static ObjectNode addFailure(ArrayNode routes) {
    return addRoute(
        routes, create("error").put("status_code", 502).put("error", "{http.error.message}"));
  }
}
