package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.control.service.DomainAdmission;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RouteOptions;
import dev.swarm.core.network.route.ProtectedRoutes;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ProtectedRoute;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Writes the handlers that apply a route's options before Caddy forwards a request. */
final class CaddyOptions {
  /**
   * Caddy resolves dot segments to choose a route, but forwards the path as it came. Some backends
   * keep dot segments, drop a semicolon's parameters, or read a backslash as a slash.
   */
  private static final String AMBIGUOUS_PATH = "/\\.\\.?(?:/|$)|[;\\\\[:cntrl:]]";

  private static final String PATH_CHECK = "check-path";

  private final ObjectNode root;
  private final SortedMap<String, List<Backend>> served;
  private final CaddyPasswords passwords;
  private final NamedRoutes shared;
  private final SignInPages signInPages;
  private final Set<ServiceId> authServices;

  /** For a served route, the longer paths that the proxy leaves out. */
  private final Map<DomainRoute, Set<String>> leftOut = new HashMap<>();

  private final List<ProtectedRoutes.Closed> closedRoutes;

  /** The rules of each service's restricted routes. */
  private final Map<ServiceId, List<AccessRules>> restrictions;

  /** {@code served} lists each domain's longest path first. */
  CaddyOptions(
      ObjectNode root,
      NamedRoutes shared,
      Snapshot state,
      SortedMap<String, List<Backend>> served) {
    this.root = root;
    this.shared = shared;
    this.served = served;
    passwords = new CaddyPasswords(served.values().stream().flatMap(List::stream).toList());
    signInPages = new SignInPages(served);
    authServices =
        served.values().stream()
            .flatMap(List::stream)
            .flatMap(backend -> backend.access().auths().stream())
            .map(auth -> auth.service().id())
            .collect(Collectors.toSet());
    state.services().stream().forEach(this::findLeftOut);
    closedRoutes = ProtectedRoutes.closed(state);
    restrictions =
        served.values().stream()
            .flatMap(List::stream)
            .filter(backend -> backend.access().isRestricted())
            .collect(
                Collectors.groupingBy(
                    backend -> backend.service().id(),
                    Collectors.mapping(Backend::access, Collectors.toList())));
  }

  private void findLeftOut(Service service) {
    for (DomainRoute route : DomainRoute.of(service.spec())) {
      served.getOrDefault(route.domain(), List.of()).stream()
          .filter(backend -> DomainAdmission.haveOneOwner(backend.service().spec(), service.spec()))
          .map(Backend::route)
          .filter(receiver -> receiver.coversPath(route.path()))
          .findFirst()
          .filter(receiver -> !receiver.path().equals(route.path()))
          .ifPresent(receiver ->
              leftOut.computeIfAbsent(receiver, key -> new TreeSet<>()).add(route.path()));
    }
  }

  /** Adds the backend's handlers, and the shared definitions that they need. */
  void add(ArrayNode handlers, Backend backend) {
    RouteOptions options = backend.options();
    AccessRules access = backend.access();
    if (options.accessLog()) {
      CaddyAccessLog.add(root, handlers, backend);
    }
    if (!options.headers().isEmpty()) {
      // Deferred changes replace the backend's headers.
      setHeaders(handlers, options.headers()).put("deferred", true);
      if (!access.passwords().isEmpty()) {
        // Caddy skips deferred changes when it rejects a password.
        var _ = setHeaders(handlers, options.headers());
      }
    }
    protectOtherPaths(handlers, backend);
    for (List<String> subnets : access.allowed()) {
      subnets.forEach(reject(handlers, 403).withArray("/not/0/client_ip/ranges")::add);
    }
    backend
        .redirect()
        .ifPresent(domain ->
            CaddyHandlers.add(handlers, "static_response")
                .put("status_code", 308)
                .withArray("/headers/Location")
                .add("https://" + domain + "{http.request.uri}"));
    if (access.trustsIdentity()) {
      handlers.add(CaddyVisitorHeaders.dropIdentity(shared));
    } else if (authServices.contains(backend.service().id())) {
      handlers.add(CaddyVisitorHeaders.dropDescription(shared));
    } else if (access.isRestricted() || hasRestrictedNeighbor(backend)) {
      handlers.add(CaddyVisitorHeaders.limitConnection(shared));
    }
    if (access.needsCredentials()) {
      ArrayNode checks = access.exemptsPreflights() ? unlessPreflight(handlers) : handlers;
      access.passwords().forEach(file -> passwords.require(checks, file));
      for (AuthService auth : access.auths()) {
        CaddyForwardAuth.require(
            checks, auth, signInPages.url(auth, backend.route().domain()), shared);
      }
    }
  }

  /** Returns the handlers for all other requests. A browser's preflight has no body. */
  private static ArrayNode unlessPreflight(ArrayNode handlers) {
    ObjectNode route = CaddyHandlers.addSubroute(handlers);
    ObjectNode preflight = route.withObject("/match/0/not/0");
    preflight.putArray("method").add("OPTIONS");
    preflight.withArray("/header/Origin").add("*");
    preflight.withArray("/header/Access-Control-Request-Method").add("*");
    preflight.withArray("/vars/{http.request.header.Content-Length}").add("").add("0");
    return route.putArray("handle");
  }

  /** Keeps a request from avoiding the access rules of one path through the route of another. */
  private void protectOtherPaths(ArrayNode handlers, Backend backend) {
    DomainRoute route = backend.route();
    Set<String> closed = leftOut.getOrDefault(route, Set.of());
    if (!closed.isEmpty()) {
      ArrayNode paths = reject(handlers, 503).putArray("path");
      closed.forEach(path -> paths.add(path).add(path + "/*"));
    }
    hideClosedRoutes(handlers, route);
    if (hasRestrictedNeighbor(backend)) {
      handlers.add(
          shared.invoke(
              PATH_CHECK,
              check ->
                  reject(check, 400)
                      .withObject("/vars_regexp/{http.request.uri.path}")
                      .put("pattern", AMBIGUOUS_PATH)));
    }
  }

  /** Returns the closed routes whose requests {@code route} would get. */
  private List<ProtectedRoute> closedBelow(DomainRoute route) {
    return closedRoutes.stream()
        .filter(closed -> closed.through().domain().equals(route.domain()))
        .map(ProtectedRoutes.Closed::route)
        .filter(closed -> route.coversPath(closed.getPath()))
        .toList();
  }

  private void hideClosedRoutes(ArrayNode handlers, DomainRoute route) {
    for (ProtectedRoute closed : closedBelow(route)) {
      ObjectNode match = reject(handlers, 404);
      match.putArray("host").add(closed.getDomain());
      match.putArray("path").add(closed.getPath() + "/*");
      if (!closed.getPath().isEmpty()) {
        match.withArray("/path").add(closed.getPath());
      }
    }
  }

  /** Whether another path of the route's domain, or of its service, is restricted or closed. */
  private boolean hasRestrictedNeighbor(Backend backend) {
    DomainRoute route = backend.route();
    boolean hasOtherRules =
        restrictions.getOrDefault(backend.service().id(), List.of()).stream()
            .anyMatch(rules -> !rules.equals(backend.access()));
    return (hasOtherRules && !route.path().isEmpty())
        || leftOut.containsKey(route)
        || !closedBelow(route).isEmpty()
        || served.getOrDefault(route.domain(), List.of()).stream()
            .anyMatch(other ->
                (other.access().isRestricted() || !other.targets().excluded().isEmpty())
                    && !other.route().equals(route));
  }

  private static ObjectNode setHeaders(ArrayNode handlers, Map<String, String> headers) {
    ObjectNode response = CaddyHandlers.add(handlers, "headers").putObject("response");
    headers.forEach((name, value) -> {
      if (value.isEmpty()) {
        response.withArray("/delete").add(name);
      } else {
        response.withObject("/set").putArray(name).add(value);
      }
    });
    return response;
  }

  /** Returns the matcher of the requests that get {@code status}. */
  private static ObjectNode reject(ArrayNode handlers, int status) {
    ObjectNode route = CaddyHandlers.addSubroute(handlers);
    CaddyHandlers.respond(route, status);
    return route.putArray("match").addObject();
  }
}
