package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.Sha256;
import dev.swarm.core.model.spec.BackendProtocol;
import dev.swarm.core.network.dns.BackendNames;

/**
 * Writes the {@code reverse_proxy} handlers for one kind of backend.
 *
 * @param compress whether to compress its responses
 */
record CaddyReverseProxy(BackendProtocol protocol, boolean compress) {
  /** Matches Caddy's error if it could not connect. */
  static final String NOT_CONNECTED = "^dial tcp ";

  /** Matches Caddy's error if the lookup has failed, or all tasks have just failed. */
  static final String NO_UPSTREAMS = "^no upstreams available$";

  /** Matches Caddy's errors if no task can have received the request. */
  static final String NOT_DELIVERED = NOT_CONNECTED + "|" + NO_UPSTREAMS;

  /** How long requests wait while a service has no task. */
  static final String TASK_WAIT = "20s";

  /**
   * Shorter than servers keep idle connections, so that no request meets their closing, and few
   * meet a connection to a lost node.
   */
  private static final String IDLE_MAX = "1s";

  /**
   * Returns a handler without upstreams that keeps its connections alive. Its pool can get a
   * connection to the upstream of the request's next handler, which must therefore be the same
   * service (see {@link CaddyForwardAuth}).
   */
  ObjectNode keepingAlive() {
    ObjectNode proxy = create();
    proxy.withObject("/transport").put("dial_timeout", "1s");
    proxy.withObject("/transport/keep_alive").put("idle_timeout", IDLE_MAX);
    return proxy;
  }

  /** Returns a handler without upstreams that opens a connection for each request. */
  ObjectNode onNewConnection() {
    ObjectNode proxy = create();
    proxy.withObject("/transport/keep_alive").put("enabled", false);
    return proxy;
  }

  private ObjectNode create() {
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
    if (compress) {
      CaddyCompression.apply(proxy);
    }
    return proxy;
  }

  /** Sets a handler's only upstream. With {@link #resolve}, it applies if the lookup fails. */
  static ObjectNode dial(ObjectNode proxy, String address) {
    proxy.putArray("upstreams").addObject().put("dial", address);
    return proxy;
  }

  /** Makes a handler look up one of the {@link BackendNames}. */
  static ObjectNode resolve(ObjectNode proxy, String name, String port) {
    ObjectNode source =
        proxy
            .putObject("dynamic_upstreams")
            .put("source", "a")
            .put("name", name)
            .put("port", port)
            .put("refresh", BackendNames.CACHED_FOR.toMillis() + "ms");
    source.putObject("versions").put("ipv4", true);
    source.putObject("resolver").putArray("addresses").add(BackendNames.SERVER.toString());
    return proxy;
  }

  /** Returns a handler's retry settings. It retries only if it could not connect. */
  static ObjectNode retries(ObjectNode proxy) {
    ObjectNode balancing = proxy.withObject("/load_balancing");
    balancing.putArray("retry_match").addObject().putArray("method");
    return balancing;
  }

  /**
   * Returns the name of a target's sticky cookie. Its value is a hash of the task's address and
   * port, so it holds in every proxy task, but only for one port.
   */
  static String cookie(Backend backend, Target target) {
    String identity = backend.service().name() + ":" + target.port() + ":" + target.protocol();
    return "swarm_" + Sha256.hex(identity).substring(0, 10);
  }

  /** Limits a route to the visitors that have a session, which may be on a new task. */
  static void matchCookie(ObjectNode route, Backend backend, Target target) {
    route.withArray("/match/0/header/Cookie").add("*" + cookie(backend, target) + "=*");
  }

  static void makeSticky(ObjectNode proxy, Backend backend, Target target) {
    proxy
        .withObject("/load_balancing/selection_policy")
        .put("policy", "cookie")
        .put("name", cookie(backend, target))
        .put("secret", backend.service().id().value());
  }

  /** Fills in the settings of a rewrite, and of the request's headers. */
  static void stripPrefix(ObjectNode rewrite, ObjectNode headers, String prefix) {
    // The rest of /api%2Fx would lack its leading slash.
    rewrite
        .put("strip_path_prefix", prefix)
        .withObject("/path_regexp/0")
        .put("find", "^/?")
        .put("replace", "/");
    headers.withArray("/request/set/X-Forwarded-Prefix").add(prefix);
  }
}
