package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.spec.BackendProtocol;
import dev.swarm.core.network.dns.BackendNames;
import java.util.List;
import java.util.Optional;

/**
 * Lets another service admit or deny each request, by the protocol of Authelia, Authentik and
 * oauth2-proxy. A 2xx response admits the request; the visitor gets any other.
 */
final class CaddyForwardAuth {
  /** The service could take {@code /open/../admin} for a path below {@code /open}. */
  private static final String DOT_SEGMENT = "[/\\\\]\\.\\.?(?:[/\\\\;]|$)";

  /** Web frameworks prefer these to the headers that describe the request, or add them to it. */
  private static final List<String> COMPETING =
      List.of(
          "Forwarded",
          "X-Forwarded-Port",
          "X-Forwarded-Prefix",
          "X-Forwarded-Scheme",
          "X-Forwarded-Ssl",
          "X-Original-*");

  private CaddyForwardAuth() {}

  /** {@code signIn} is the URL to which a 401 response sends the visitor. */
  static void require(
      ArrayNode handlers, AuthService auth, Optional<String> signIn, NamedRoutes shared) {
    // Caddy keeps the address to dial in a variable of the request. If a request takes an idle
    // connection, its own dial can run so late that it reads the backend's address. The backend
    // would then join this handler's pool, and admit visitors (caddyserver/caddy#7859).
    ObjectNode proxy = new CaddyReverseProxy(BackendProtocol.HTTP, false).onNewConnection();
    proxy.withObject("/transport").put("dial_timeout", "1s");
    CaddyReverseProxy.resolve(
        proxy, BackendNames.tasks(auth.address()), String.valueOf(auth.port()));
    CaddyReverseProxy.dial(proxy, auth.address() + ":" + auth.port());
    CaddyReverseProxy.retries(proxy).put("try_duration", CaddyReverseProxy.TASK_WAIT);
    // Without a question mark, the visitor's query would stay.
    proxy
        .putObject("rewrite")
        .put("method", "GET")
        .put("uri", auth.uri().contains("?") ? auth.uri() : auth.uri() + "?");
    describeRequest(proxy.withObject("/headers/request"));
    onResponse(proxy, 2, shared.invoke("admit", CaddyForwardAuth::admit));
    signIn.ifPresent(url -> onResponse(proxy, 401, shared.invoke(redirect(url))));
    handlers.add(shared.invoke("check-dots", CaddyForwardAuth::rejectDotSegments));
    ObjectNode check = CaddyHandlers.create("subroute");
    ArrayNode steps = check.withArray("/routes/0/handle");
    CaddyUnavailablePage.addIfStopped(steps, auth.address(), shared);
    steps.add(proxy);
    handlers.add(shared.invoke(check));
  }

  private static void rejectDotSegments(ArrayNode handlers) {
    ObjectNode route = CaddyHandlers.addSubroute(handlers);
    route.withObject("/match/0/vars_regexp/{http.request.uri.path}").put("pattern", DOT_SEGMENT);
    CaddyHandlers.respond(route, 400);
  }

  /** The service picks its rule by these headers, so not even a trusted proxy may set them. */
  private static void describeRequest(ObjectNode headers) {
    headers.withArray("/set/X-Forwarded-Method").add("{http.request.method}");
    headers.withArray("/set/X-Forwarded-Proto").add("https");
    headers.withArray("/set/X-Forwarded-Host").add("{http.request.hostport}");
    headers.withArray("/set/X-Forwarded-Uri").add("{http.request.uri}");
    headers.withArray("/set/X-Forwarded-For").add("{http.vars.client_ip}");
    headers.remove("replace");
    COMPETING.forEach(headers.putArray("delete").add("Connection").add("Upgrade")::add);
  }

  /** Unless {@code handler} responds, the request continues to the backend. */
  private static void onResponse(ObjectNode proxy, int status, ObjectNode handler) {
    ObjectNode response = proxy.withArray("/handle_response").addObject();
    response.withArray("/match/status_code").add(status);
    CaddyHandlers.addRoute(response.putArray("routes"), handler);
  }

  /** Passes the user's identity to the backend, and a renewed session to the visitor. */
  private static void admit(ArrayNode handlers) {
    CaddyHandlers.add(handlers, "copy_response_headers").putArray("include").add("Set-Cookie");
    ArrayNode routes = CaddyHandlers.add(handlers, "subroute").putArray("routes");
    for (String name : CaddyVisitorHeaders.identityNames().toList()) {
      String value = "{http.reverse_proxy.header." + name + "}";
      ObjectNode route = routes.addObject();
      route.withObject("/match/0/not/0/vars").putArray(value).add("");
      CaddyHandlers.set(route, "headers").withArray("/request/set/" + name).add(value);
    }
  }

  /** A program that asks for JSON keeps the 401, as it does behind oauth2-proxy itself. */
  private static ObjectNode redirect(String url) {
    ObjectNode choice = CaddyHandlers.create("subroute");
    ArrayNode routes = choice.putArray("routes");
    CaddyHandlers.addRoute(routes, CaddyHandlers.create("copy_response"))
        .withArray("/match/0/header/Accept")
        .add("*application/json*");
    CaddyHandlers.respond(routes.addObject(), 302).withArray("/headers/Location").add(url);
    return choice;
  }
}
