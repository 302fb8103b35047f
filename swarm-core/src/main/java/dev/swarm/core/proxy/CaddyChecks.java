package dev.swarm.core.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.Sha256;
import dev.swarm.v1.AcmeAccount;
import java.util.List;
import java.util.SortedMap;

/**
 * Writes the routes with which the leader checks a backend through the proxy. They skip a site's
 * access rules, so they need a token, send a fixed request, and discard the response.
 */
final class CaddyChecks {
  private static final String PATH = "/.well-known/swarm-check";
  private static final String TOKEN_HEADER = "Swarm-Check";
  private static final String BACKEND_HEADER = "Swarm-Backend";
  private static final String BACKEND = "{http.request.header." + BACKEND_HEADER + "}";

  private CaddyChecks() {}

  /** Returns the HTTP request that checks a backend. */
  static String request(Backend backend, AcmeAccount account) {
    return String.join(
        "\r\n",
        "HEAD " + PATH + " HTTP/1.1",
        "Host: " + backend.route().domain(),
        TOKEN_HEADER + ": " + token(account),
        BACKEND_HEADER + ": " + address(backend),
        "Connection: close",
        "\r\n");
  }

  private static String token(AcmeAccount account) {
    return Sha256.hex(TOKEN_HEADER + account.getPrivateKey().toStringUtf8());
  }

  private static String address(Backend backend) {
    return backend.address() + ":" + backend.route().port();
  }

  static void addRoutes(
      ArrayNode routes, SortedMap<String, List<Backend>> domains, AcmeAccount account) {
    List<Backend> backends = domains.values().stream().flatMap(List::stream).toList();
    ObjectNode route = routes.addObject().put("terminal", true);
    ObjectNode match = route.putArray("match").addObject();
    match.putObject("header").putArray(TOKEN_HEADER).add(token(account));
    ArrayNode handlers = route.putArray("handle");
    handlers.addObject().put("handler", "vars").put("log_skip", true);
    ObjectNode subroute = handlers.addObject().put("handler", "subroute");
    // Caddy would log an error that no route handles.
    respond(subroute.putObject("errors"), 502);

    ObjectNode known = subroute.putArray("routes").addObject();
    ArrayNode addresses = known.putArray("match").addObject().putObject("vars").putArray(BACKEND);
    backends.stream().map(CaddyChecks::address).distinct().forEach(addresses::add);
    ObjectNode proxy = known.putArray("handle").addObject().put("handler", "reverse_proxy");
    proxy.putArray("upstreams").addObject().put("dial", BACKEND);
    proxy.putObject("rewrite").put("method", "HEAD").put("uri", PATH + "?");
    proxy.withArray("/headers/request/delete").add(TOKEN_HEADER).add(BACKEND_HEADER);
    respond(proxy.putArray("handle_response").addObject(), DomainCheck.BACKEND_RESPONDED);
    respond(subroute, 404);
  }

  private static void respond(ObjectNode parent, int status) {
    parent
        .withArray("/routes")
        .addObject()
        .putArray("handle")
        .addObject()
        .put("handler", "static_response")
        .put("status_code", status);
  }
}
