package dev.swarm.core.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.names.BackendNames;
import dev.swarm.core.spec.BackendProtocol;
import java.util.stream.Stream;

/**
 * Writes how Caddy delivers a request. It goes to a random task, on a connection that is kept
 * alive. If no task has received it, it goes to the virtual IP on new connections until one does.
 */
final class CaddyUpstreams {
  private static final String VIRTUAL_IP = "{http.vars.vip}";
  private static final String PORT = "{http.vars.port}";
  private static final String LAST_TASK = "{http.reverse_proxy.upstream.host}";

  // Patterns for Caddy's errors.
  private static final String NOT_CONNECTED = "^dial tcp ";
  private static final String REFUSED = NOT_CONNECTED + ".*: connection (refused|reset by peer)$";
  private static final String NO_TASK = "^no upstreams available$";

  /** How long requests wait while a service has no task. */
  private static final String TASK_WAIT = "20s";

  /** Within this time, a task that has ended leaves DNS. */
  private static final String END_NOTICED = "2s";

  /**
   * Shorter than servers keep idle connections, so that no request meets their closing, and few
   * meet a connection to a lost node.
   */
  private static final String IDLE_MAX = "1s";

  private CaddyUpstreams() {}

  /** Adds the handlers that deliver a request to a backend. */
  static void forward(ArrayNode handlers, Backend backend) {
    CaddyHandlers.add(handlers, "vars")
        .put("vip", backend.address())
        .put("port", String.valueOf(backend.route().port()));
    CaddyHandlers.add(handlers, "invoke").put("name", backend.protocol().name());
  }

  /** Backends share these routes, because the configuration must fit into one Raft entry. */
  static void define(ObjectNode server, Stream<Backend> backends) {
    backends
        .map(Backend::protocol)
        .distinct()
        .sorted()
        .forEach(
            protocol ->
                server
                    .withObject("/named_routes/" + protocol.name())
                    .putArray("handle")
                    .add(delivery(protocol)));
  }

  private static ObjectNode delivery(BackendProtocol protocol) {
    ObjectNode delivery = CaddyHandlers.create("subroute");
    ArrayNode routes = delivery.putArray("routes");
    matchReplayable(route(routes, toTasks(protocol)));
    // Only a handler that retries leaves the body open for the next handler.
    ObjectNode withBody = toTasks(protocol);
    retries(withBody).put("retries", 1);
    route(routes, withBody);

    matchReplayable(onError(delivery, REFUSED, unlessTaskHasEnded(protocol)));
    onError(delivery, NOT_CONNECTED + "|" + NO_TASK, toVirtualIp(protocol));
    return failOtherwise(delivery);
  }

  /**
   * Matches what Go's HTTP client sends again, to the same task, if a used connection closes
   * without a response. No setting prevents that.
   */
  private static void matchReplayable(ObjectNode route) {
    ObjectNode match = route.withObject("/match/0");
    match.putArray("method").add("GET").add("HEAD").add("OPTIONS").add("TRACE");
    match.putObject("vars").putArray("{http.request.header.Content-Length}").add("").add("0");
  }

  /**
   * After a replay, a refused connection can mean that the request has killed the task. It goes to
   * other tasks only if this one runs on, as one does that is not listening yet.
   */
  private static ObjectNode unlessTaskHasEnded(BackendProtocol protocol) {
    ObjectNode sameTask = onNewConnection(protocol);
    sameTask.putArray("upstreams").addObject().put("dial", LAST_TASK + ":" + PORT);
    retries(sameTask).put("try_duration", END_NOTICED);
    ObjectNode anyTask = onNewConnection(protocol);
    resolve(anyTask, BackendNames.whileServing(LAST_TASK, VIRTUAL_IP));
    return ifNotConnected(sameTask, ifNotConnected(anyTask, toVirtualIp(protocol)));
  }

  private static ObjectNode toTasks(BackendProtocol protocol) {
    ObjectNode proxy = reverseProxy(protocol);
    resolve(proxy, BackendNames.tasks(VIRTUAL_IP));
    proxy.withObject("/transport").put("dial_timeout", "1s");
    proxy.withObject("/transport/keep_alive").put("idle_timeout", IDLE_MAX);
    proxy.withObject("/health_checks/passive").put("fail_duration", "3s");
    return proxy;
  }

  private static ObjectNode toVirtualIp(BackendProtocol protocol) {
    ObjectNode proxy = attempt(protocol);
    retries(proxy).put("try_duration", TASK_WAIT);
    return proxy;
  }

  /** Returns a handler that tries the backend's virtual IP once. */
  static ObjectNode attempt(BackendProtocol protocol) {
    ObjectNode proxy = onNewConnection(protocol);
    proxy.putArray("upstreams").addObject().put("dial", VIRTUAL_IP + ":" + PORT);
    return proxy;
  }

  private static ObjectNode onNewConnection(BackendProtocol protocol) {
    ObjectNode proxy = reverseProxy(protocol);
    proxy.withObject("/transport/keep_alive").put("enabled", false);
    return proxy;
  }

  private static ObjectNode reverseProxy(BackendProtocol protocol) {
    ObjectNode proxy =
        CaddyHandlers.create("reverse_proxy")
            .put("stream_close_delay", CaddyConfig.GRACE_PERIOD.toSeconds() + "s");
    ObjectNode headers = proxy.withObject("/headers/request/set");
    headers.putArray("X-Real-Ip").add("{http.vars.client_ip}");
    CaddyClients.restoreForwardedFor(proxy);
    ObjectNode transport = proxy.putObject("transport").put("protocol", "http");
    switch (protocol) {
      case HTTP -> {}
      case H2C -> transport.putArray("versions").add("h2c").add("2");
      case HTTPS -> {
        transport
            .putObject("tls")
            .put("insecure_skip_verify", true)
            .put("server_name", "{http.request.host}");
        // Over TLS, Caddy would send the task's address instead.
        headers.putArray("Host").add("{http.request.hostport}");
      }
    }
    return proxy;
  }

  private static void resolve(ObjectNode proxy, String name) {
    ObjectNode source =
        proxy
            .putObject("dynamic_upstreams")
            .put("source", "a")
            .put("name", name)
            .put("port", PORT)
            .put("refresh", BackendNames.CACHED_FOR.toMillis() + "ms");
    source.putObject("versions").put("ipv4", true);
    source.putObject("resolver").putArray("addresses").add(BackendNames.SERVER.toString());
  }

  /** Returns a handler's retry settings. It retries only if it could not connect. */
  private static ObjectNode retries(ObjectNode proxy) {
    ObjectNode balancing = proxy.putObject("load_balancing");
    balancing.putArray("retry_match").addObject().putArray("method");
    return balancing;
  }

  private static ObjectNode ifNotConnected(ObjectNode first, ObjectNode second) {
    ObjectNode subroute = CaddyHandlers.create("subroute");
    route(subroute.putArray("routes"), first);
    onError(subroute, NOT_CONNECTED, second);
    return failOtherwise(subroute);
  }

  private static ObjectNode onError(ObjectNode subroute, String pattern, ObjectNode handler) {
    ObjectNode route = route(subroute.withArray("/errors/routes"), handler);
    route.withObject("/match/0/vars_regexp/{http.error.message}").put("pattern", pattern);
    return route;
  }

  /** Caddy would answer with 200 if no route handled the error. */
  private static ObjectNode failOtherwise(ObjectNode subroute) {
    route(
        subroute.withArray("/errors/routes"),
        CaddyHandlers.create("error").put("status_code", 502).put("error", "{http.error.message}"));
    return subroute;
  }

  private static ObjectNode route(ArrayNode routes, ObjectNode handler) {
    ObjectNode route = routes.addObject();
    route.putArray("handle").add(handler);
    return route;
  }
}
