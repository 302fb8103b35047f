package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.network.dns.BackendNames;
import java.util.List;

/**
 * Writes how Caddy delivers a request while a service's versions have different {@link Targets}. It
 * tries one version after another, until it can connect to a task.
 */
final class CaddyVersions {
  /** Without the daemon, each attempt goes to the virtual IP, which mixes all versions. */
  private static final int RETRIES = 8;

  private final Backend backend;
  private final Targets targets;
  private final ObjectNode delivery = CaddyHandlers.create("subroute");
  private final ArrayNode steps = delivery.putArray("routes");

  private CaddyVersions(Backend backend) {
    this.backend = backend;
    targets = backend.targets();
  }

  static ObjectNode delivery(Backend backend, NamedRoutes shared) {
    return new CaddyVersions(backend).write(shared);
  }

  private ObjectNode write(NamedRoutes shared) {
    boolean sticky = backend.options().sticky();
    Target newest = targets.newest();
    List<Target> outdated = targets.all().stream().skip(1).toList();
    if (sticky) {
      for (Target target : targets.all()) {
        CaddyReverseProxy.matchCookie(
            attempt(target, BackendNames.includingNew(tasks(target)), true), backend, target);
      }
    }
    for (Target target : outdated) {
      attempt(target, BackendNames.shareOf(tasks(target), "{http.regexp.random.0}"), sticky)
          .withObject("/match/0/vars_regexp/{http.request.uuid}")
          .put("name", "random")
          .put("pattern", "^.");
    }
    attempt(newest, tasks(newest), sticky);
    outdated.forEach(target -> attempt(target, tasks(target), false));

    CaddyUnavailablePage.addIfStopped(
        steps.addObject().putArray("handle"), backend.address(), shared);
    ObjectNode waiting = proxy(newest, tasks(newest));
    CaddyReverseProxy.retries(waiting).put("try_duration", CaddyReverseProxy.TASK_WAIT);
    CaddyHandlers.addRoute(steps, waiting);
    return delivery;
  }

  private String tasks(Target target) {
    return targets.tasks(target, backend.address());
  }

  /** Adds a step that leaves the request to the next step if no task has received it. */
  private ObjectNode attempt(Target target, String tasks, boolean sticky) {
    ObjectNode proxy = proxy(target, tasks);
    CaddyReverseProxy.retries(proxy).put("retries", RETRIES);
    ObjectNode attempt = CaddyHandlers.create("subroute");
    CaddyHandlers.addRoute(attempt.putArray("routes"), proxy);
    ArrayNode errors = attempt.withArray("/errors/routes");
    CaddyHandlers.matchError(
        CaddyHandlers.addFailure(errors).withObject("/match/0/not/0"),
        CaddyReverseProxy.NOT_DELIVERED);
    if (sticky) {
      CaddyReverseProxy.makeSticky(proxy, backend, target);
      dropCookie(CaddyHandlers.set(errors.addObject(), "headers").putObject("response"), target);
    }
    return CaddyHandlers.addRoute(steps, attempt);
  }

  /** Drops the sticky cookie of a failed attempt. */
  private void dropCookie(ObjectNode response, Target target) {
    if (backend.access().auths().isEmpty()) {
      response.putArray("delete").add("Set-Cookie");
    } else {
      // Caddy cannot delete one value, and the auth service's cookies must stay.
      response
          .withObject("/replace/Set-Cookie/0")
          .put("search_regexp", "^" + CaddyReverseProxy.cookie(backend, target) + "=.*")
          .put("replace", "");
    }
  }

  private ObjectNode proxy(Target target, String tasks) {
    ObjectNode proxy =
        new CaddyReverseProxy(target.protocol(), backend.options().compress()).onNewConnection();
    proxy.withObject("/transport").put("dial_timeout", "1s");
    CaddyReverseProxy.resolve(proxy, tasks, String.valueOf(target.port()));
    if (targets.excluded().isEmpty()) {
      CaddyReverseProxy.dial(proxy, backend.address() + ":" + target.port());
    }
    if (!target.strippedPrefix().isEmpty() && !targets.stripAlike()) {
      CaddyReverseProxy.stripPrefix(
          proxy.putObject("rewrite"), proxy.withObject("/headers"), target.strippedPrefix());
    }
    return proxy;
  }
}
