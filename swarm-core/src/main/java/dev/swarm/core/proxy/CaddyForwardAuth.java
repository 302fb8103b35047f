package dev.swarm.core.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.names.BackendNames;
import dev.swarm.core.spec.BackendProtocol;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Lets another service admit or deny each request, by the protocol of Authelia, Authentik and
 * oauth2-proxy. A 2xx response admits the request; the visitor gets any other.
 */
final class CaddyForwardAuth {
  /** The headers in which these services name the user, by their common prefix. */
  private static final SortedMap<String, List<String>> IDENTITY =
      new TreeMap<>(
          Map.of(
              "Remote-",
              List.of("User", "Groups", "Name", "Email"),
              "X-Auth-Request-",
              List.of("User", "Groups", "Email", "Preferred-Username", "Access-Token"),
              "X-Authentik-",
              List.of(
                  "Username",
                  "Groups",
                  "Entitlements",
                  "Email",
                  "Name",
                  "Uid",
                  "Jwt",
                  "Meta-Jwks",
                  "Meta-Outpost",
                  "Meta-Provider",
                  "Meta-App",
                  "Meta-Version"),
              "X-Forwarded-",
              List.of("User", "Groups", "Email", "Preferred-Username", "Access-Token")));

  private CaddyForwardAuth() {}

  /** Removes the identity headers that a visitor sent. */
  static void dropIdentity(ArrayNode handlers, NamedRoutes shared) {
    handlers.add(shared.invoke("drop-identity", CaddyForwardAuth::drop));
  }

  private static void drop(ArrayNode handlers) {
    ArrayNode names = CaddyHandlers.add(handlers, "headers").withArray("/request/delete");
    IDENTITY.forEach(
        (prefix, suffixes) ->
            (prefix.equals("X-Forwarded-") ? suffixes : List.of("*"))
                .stream().flatMap(suffix -> spellings(prefix + suffix)).forEach(names::add));
  }

  /** CGI, PHP and WSGI read an underscore as a hyphen. */
  private static Stream<String> spellings(String name) {
    String[] parts = name.split("-", 2);
    return parts.length == 1
        ? Stream.of(name)
        : spellings(parts[1])
            .flatMap(rest -> Stream.of(parts[0] + "-" + rest, parts[0] + "_" + rest));
  }

  static void require(ArrayNode handlers, AuthService auth, NamedRoutes shared) {
    ObjectNode proxy = new CaddyReverseProxy(BackendProtocol.HTTP, false).keepingAlive();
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
    ObjectNode admitted = proxy.putArray("handle_response").addObject();
    admitted.withArray("/match/status_code").add(2);
    CaddyHandlers.addRoute(
        admitted.putArray("routes"), shared.invoke("copy-identity", CaddyForwardAuth::copy));
    handlers.add(shared.invoke(proxy));
  }

  /** The service picks its rule by these headers, so not even a trusted proxy may set them. */
  private static void describeRequest(ObjectNode headers) {
    headers.withArray("/set/X-Forwarded-Method").add("{http.request.method}");
    headers.withArray("/set/X-Forwarded-Proto").add("https");
    headers.withArray("/set/X-Forwarded-Host").add("{http.request.hostport}");
    headers.withArray("/set/X-Forwarded-Uri").add("{http.request.uri}");
    headers.withArray("/set/X-Forwarded-For").add("{http.vars.client_ip}");
    headers.remove("replace");
    headers.putArray("delete").add("X-Original-*").add("Connection").add("Upgrade");
  }

  private static void copy(ArrayNode handlers) {
    ArrayNode routes = CaddyHandlers.add(handlers, "subroute").putArray("routes");
    IDENTITY.forEach(
        (prefix, suffixes) -> {
          for (String suffix : suffixes) {
            String value = "{http.reverse_proxy.header." + prefix + suffix + "}";
            ObjectNode route = routes.addObject();
            route.withObject("/match/0/not/0/vars").putArray(value).add("");
            CaddyHandlers.set(route, "headers")
                .withArray("/request/set/" + prefix + suffix)
                .add(value);
          }
        });
  }
}
