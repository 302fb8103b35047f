package dev.swarm.core.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.IPAMConfig;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/** Writes Caddy's JSON configuration. Caddy keeps no state, and never contacts a CA. */
final class CaddyConfig {
  static final String FILE = "/etc/caddy/swarm.json";
  static final String HEALTH_ADDRESS = "127.0.0.1:2020";
  static final Duration GRACE_PERIOD = Duration.ofSeconds(25);

  private CaddyConfig() {}

  static String certificateFile(String domain) {
    return "/run/secrets/" + domain;
  }

  /** {@code domains} must all have certificates. */
  static String of(SortedMap<String, List<Backend>> domains, String thumbprint, Snapshot state) {
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    root.putObject("admin").put("disabled", true).putObject("config").put("persist", false);
    ObjectNode apps = root.putObject("apps");
    ArrayNode files = apps.putObject("tls").putObject("certificates").putArray("load_files");
    domains
        .keySet()
        .forEach(
            domain ->
                files
                    .addObject()
                    .put("certificate", certificateFile(domain))
                    .put("key", certificateFile(domain))
                    .putArray("tags")
                    .add(domain));
    ObjectNode servers =
        apps.putObject("http")
            .put("grace_period", GRACE_PERIOD.toSeconds() + "s")
            .putObject("servers");
    respond(server(servers, "health", HEALTH_ADDRESS).addObject(), 200);

    ArrayNode plain = server(servers, "http", ":80");
    ArrayNode secure = server(servers, "https", ":443");
    ArrayNode policies = servers.withObject("/https").putArray("tls_connection_policies");
    // Caddy would otherwise choose among all certificates that cover the name.
    for (String domain : domains.keySet()) {
      ObjectNode policy = policies.addObject();
      policy.putObject("match").putArray("sni").add(domain);
      policy.putObject("certificate_selection").putArray("any_tag").add(domain);
    }
    policies.addObject();
    List<String> subnets =
        domains.values().stream()
            .flatMap(List::stream)
            .flatMap(backend -> backend.network().object().getIpam().getConfigsList().stream())
            .map(IPAMConfig::getSubnet)
            .distinct()
            .sorted()
            .toList();
    if (!subnets.isEmpty()) {
      // A backend must not reach another stack through the proxy's address on its own network.
      for (ArrayNode routes : List.of(plain, secure)) {
        ObjectNode route = routes.addObject();
        subnets.forEach(match(route).putObject("remote_ip").putArray("ranges")::add);
        respond(route, 403);
      }
    }

    // Lists of allowed addresses must match client_ip; trusted proxies need
    // ClientAliases.of(range).
    CaddyClients.restoreAddress(plain, state);
    CaddyClients.restoreAddress(secure, state);
    // The answer helps only this swarm's account, and lets a first order start without a rollout.
    ObjectNode challenge = plain.addObject();
    match(challenge)
        .putObject("path_regexp")
        .put("name", "token")
        .put("pattern", "^/\\.well-known/acme-challenge/([A-Za-z0-9_-]+)$");
    respond(challenge, 200)
        .put("body", "{http.regexp.token.1}." + thumbprint)
        .putObject("headers")
        .putArray("Content-Type")
        .add("text/plain");
    if (!domains.isEmpty()) {
      ObjectNode redirect = plain.addObject();
      domains.keySet().forEach(match(redirect).putArray("host")::add);
      respond(redirect, 308)
          .putObject("headers")
          .putArray("Location")
          .add("https://{http.request.host}{http.request.uri}");
    }
    domains.values().stream()
        .flatMap(List::stream)
        .forEach(backend -> forward(secure.addObject(), backend));
    defineForward(servers.withObject("/https/named_routes/forward"));
    respond(plain.addObject(), 404);
    respond(secure.addObject(), 404);
    return root.toString();
  }

  private static ArrayNode server(ObjectNode servers, String name, String address) {
    ObjectNode server = servers.putObject(name).put("read_header_timeout", "30s");
    server.putArray("listen").add(address);
    server.putArray("protocols").add("h1").add("h2");
    server.putObject("automatic_https").put("disable", true);
    return server.putArray("routes");
  }

  private static ObjectNode match(ObjectNode route) {
    return route.putArray("match").addObject();
  }

  private static ObjectNode handle(ObjectNode route, String handler) {
    return route.put("terminal", true).putArray("handle").addObject().put("handler", handler);
  }

  private static ObjectNode respond(ObjectNode route, int status) {
    return handle(route, "static_response").put("status_code", status);
  }

  private static void forward(ObjectNode route, Backend backend) {
    ObjectNode match = match(route);
    match.putArray("host").add(backend.route().domain());
    String path = backend.route().path();
    if (!path.isEmpty()) {
      match.putArray("path").add(path).add(path + "/*");
    }
    ArrayNode handlers = route.put("terminal", true).putArray("handle");
    handlers
        .addObject()
        .put("handler", "vars")
        .put("backend", backend.address() + ":" + backend.route().port());
    handlers.addObject().put("handler", "invoke").put("name", "forward");
  }

  /** All backends share this route, because the configuration must fit into one Raft entry. */
  private static void defineForward(ObjectNode route) {
    ArrayNode routes = handle(route, "subroute").putArray("routes");
    ObjectNode repeatable = routes.addObject();
    match(repeatable).putArray("method").add("GET");
    reverseProxy(repeatable);
    // An open connection stays with a task that has left the VIP, and breaks when that task stops.
    // Caddy then repeats only a GET, so any other request needs a new connection.
    reverseProxy(routes.addObject())
        .putObject("transport")
        .put("protocol", "http")
        .putObject("keep_alive")
        .put("enabled", false);
  }

  private static ObjectNode reverseProxy(ObjectNode route) {
    ObjectNode proxy = handle(route, "reverse_proxy");
    proxy.putArray("upstreams").addObject().put("dial", "{http.vars.backend}");
    // Holds requests while a backend's only task is replaced.
    proxy.putObject("load_balancing").put("try_duration", "20s");
    proxy.withObject("/headers/request/set").putArray("X-Real-Ip").add("{http.vars.client_ip}");
    CaddyClients.restoreForwardedFor(proxy);
    return proxy;
  }
}
