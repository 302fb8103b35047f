package dev.swarm.core.operation.proxy;

import static dev.swarm.core.operation.proxy.CaddyReverseProxy.NOT_CONNECTED;
import static dev.swarm.core.operation.proxy.CaddyReverseProxy.NOT_DELIVERED;
import static dev.swarm.core.operation.proxy.CaddyReverseProxy.NO_UPSTREAMS;
import static dev.swarm.core.operation.proxy.CaddyReverseProxy.dial;
import static dev.swarm.core.operation.proxy.CaddyReverseProxy.resolve;
import static dev.swarm.core.operation.proxy.CaddyReverseProxy.retries;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.network.dns.BackendNames;

/**
 * Writes how Caddy delivers a request. It goes to a random task, on a connection that is kept
 * alive. If no task has received it, it goes to the virtual IP on new connections until one does,
 * unless the service is stopped.
 */
final class CaddyUpstreams {
  static final String VIRTUAL_IP = "{http.vars.vip}";
  private static final String PORT = "{http.vars.port}";
  private static final String SCOPE = "{http.vars.scope}";
  private static final String LAST_TASK = "{http.reverse_proxy.upstream.host}";
  private static final String REFUSED = NOT_CONNECTED + ".*: connection (refused|reset by peer)$";

  /** Within this time, a task that has ended leaves DNS. */
  private static final String END_NOTICED = "2s";

  private final NamedRoutes shared;
  private final Backend backend;
  private final Target target;
  private final CaddyReverseProxy proxies;
  private final String kind;

  private CaddyUpstreams(NamedRoutes shared, Backend backend) {
    this.shared = shared;
    this.backend = backend;
    target = backend.targets().newest();
    proxies = new CaddyReverseProxy(target.protocol(), backend.options().compress());
    kind = target.protocol().name() + (proxies.compress() ? "-compress" : "");
  }

  /** Adds the handlers that deliver a request to a backend. */
  static void forward(ArrayNode handlers, Backend backend, NamedRoutes shared) {
    if (backend.options().compress()) {
      CaddyCompression.define(shared);
    }
    String prefix = backend.targets().newest().strippedPrefix();
    if (!prefix.isEmpty() && backend.targets().stripAlike()) {
      CaddyReverseProxy.stripPrefix(
          CaddyHandlers.add(handlers, "rewrite"), CaddyHandlers.add(handlers, "headers"), prefix);
    }
    if (backend.targets().isUniform()) {
      new CaddyUpstreams(shared, backend).addTo(handlers);
    } else {
      handlers.add(shared.invoke(CaddyVersions.delivery(backend, shared)));
    }
  }

  private void addTo(ArrayNode handlers) {
    CaddyHandlers.add(handlers, "vars")
        .put("vip", backend.address())
        .put("port", String.valueOf(target.port()));
    String cookie =
        backend.options().sticky() ? "-" + CaddyReverseProxy.cookie(backend, target) : "";
    handlers.add(shared.invoke(kind + cookie, route -> route.add(delivery())));
  }

  private ObjectNode delivery() {
    ObjectNode delivery = CaddyHandlers.create("subroute");
    ArrayNode routes = delivery.putArray("routes");
    if (backend.options().sticky()) {
      ObjectNode allTasks =
          CaddyHandlers.create("vars").put("scope", BackendNames.includingNew(""));
      CaddyReverseProxy.matchCookie(CaddyHandlers.addRoute(routes, allTasks), backend, target);
    }
    // After one late DNS answer, the virtual IP would take a session to another task.
    matchReplayable(
        CaddyHandlers.addRoute(
            routes,
            backend.options().sticky() ? onError(NO_UPSTREAMS, toTasks(), toTasks()) : toTasks()));
    // Only a handler that retries leaves the body open for the next handler.
    ObjectNode withBody = toTasks();
    retries(withBody).put("retries", 1);
    CaddyHandlers.addRoute(routes, withBody);
    CaddyHandlers.addRoute(
        delivery.withArray("/errors/routes"),
        shared.invoke(kind + "-retry", route -> route.add(retry())));
    return delivery;
  }

  private ObjectNode retry() {
    ObjectNode retry = CaddyHandlers.create("subroute");
    ArrayNode routes = retry.putArray("routes");
    matchReplayable(CaddyHandlers.onError(routes, REFUSED, unlessTaskHasEnded()));
    CaddyHandlers.onError(routes, NOT_DELIVERED, toVirtualIp());
    CaddyHandlers.addFailure(routes);
    return retry;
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
  private ObjectNode unlessTaskHasEnded() {
    ObjectNode sameTask = dial(proxies.onNewConnection(), LAST_TASK + ":" + PORT);
    retries(sameTask).put("try_duration", END_NOTICED);
    ObjectNode anyTask =
        resolve(proxies.onNewConnection(), BackendNames.whileServing(LAST_TASK, VIRTUAL_IP), PORT);
    return onError(NOT_CONNECTED, sameTask, onError(NOT_CONNECTED, anyTask, toVirtualIp()));
  }

  private ObjectNode toTasks() {
    String scope = backend.options().sticky() ? SCOPE : "";
    ObjectNode proxy =
        resolve(proxies.keepingAlive(), scope + BackendNames.tasks(VIRTUAL_IP), PORT);
    proxy.withObject("/health_checks/passive").put("fail_duration", "3s");
    if (backend.options().sticky()) {
      CaddyReverseProxy.makeSticky(proxy, backend, target);
    }
    return proxy;
  }

  private ObjectNode toVirtualIp() {
    ObjectNode proxy = dial(proxies.onNewConnection(), VIRTUAL_IP + ":" + PORT);
    retries(proxy).put("try_duration", CaddyReverseProxy.TASK_WAIT);
    ObjectNode steps = CaddyHandlers.create("subroute");
    steps.withArray("/routes/0/handle").add(CaddyUnavailablePage.ifStopped(shared)).add(proxy);
    return steps;
  }

  /** Returns a handler that calls {@code second} if {@code first} fails with a matching error. */
  private static ObjectNode onError(String pattern, ObjectNode first, ObjectNode second) {
    ObjectNode subroute = CaddyHandlers.create("subroute");
    CaddyHandlers.addRoute(subroute.putArray("routes"), first);
    ArrayNode errors = subroute.withArray("/errors/routes");
    CaddyHandlers.onError(errors, pattern, second);
    CaddyHandlers.addFailure(errors);
    return subroute;
  }
}
