package dev.swarm.core.network.route;

import dev.swarm.core.model.Secret;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.model.spec.RouteOptionException;
import dev.swarm.core.model.spec.RouteOptionParser;
import dev.swarm.core.model.spec.RouteOptions;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The routes of one version of a service, with their options. */
public final class SiteRoutes {
  private final Map<DomainRoute, RouteOptions> routes;

  public SiteRoutes(Map<DomainRoute, RouteOptions> routes) {
    this.routes = routes;
  }

  /** Returns no routes if the options are invalid, because the proxy then serves none. */
  public static SiteRoutes of(Snapshot state, ServiceSpec spec) {
    try {
      return new SiteRoutes(
          RouteOptionParser.parse(spec, id -> state.secrets().find(id).map(Secret::data)));
    } catch (RouteOptionException e) {
      return new SiteRoutes(Map.of());
    }
  }

  /** Returns these routes, and those of {@code others} that have other addresses. */
  SiteRoutes and(SiteRoutes others) {
    Map<DomainRoute, RouteOptions> all = new LinkedHashMap<>(routes);
    Set<String> own = all().map(DomainRoute::address).collect(Collectors.toSet());
    others
        .all()
        .filter(route -> !own.contains(route.address()))
        .forEach(route -> all.put(route, others.options(route)));
    return new SiteRoutes(all);
  }

  /** Returns the routes that pass requests to the service only after a check. */
  public Stream<DomainRoute> protectedRoutes() {
    return all().filter(route -> forwards(route) && options(route).restrictsAccess());
  }

  public Stream<DomainRoute> all() {
    return routes.keySet().stream();
  }

  /** Returns the path that the service gets for a request of the route's own path. */
  String page(DomainRoute route) {
    return route.path().substring(options(route).strippedPrefix().length());
  }

  /** Whether some request gets through the route to this path of the service. */
  boolean leadsTo(DomainRoute route, String page) {
    String path = options(route).strippedPrefix() + page;
    return receiver(route.domain(), path).equals(Optional.of(route));
  }

  /** Returns the route that gets the requests for a path. */
  public Optional<DomainRoute> receiver(String domain, String path) {
    return on(domain)
        .filter(route -> route.coversPath(path))
        .max(Comparator.comparing(DomainRoute::path));
  }

  public Stream<DomainRoute> on(String domain) {
    return routes.keySet().stream().filter(route -> route.domain().equals(domain));
  }

  public RouteOptions options(DomainRoute route) {
    return routes.getOrDefault(route, RouteOptions.NONE);
  }

  public boolean forwards(DomainRoute route) {
    return options(route).redirect().isEmpty();
  }

  /**
   * Returns the domain whose rules this version applies to a newer route. A domain that it did not
   * serve, as after a rename, gets those of a domain that it did.
   */
  public Optional<String> domainFor(DomainRoute newer) {
    return routes.keySet().stream()
        .filter(this::forwards)
        .min(
            Comparator.comparing((DomainRoute own) -> !own.domain().equals(newer.domain()))
                .thenComparing(own -> !DomainWildcards.overlap(own.domain(), newer.domain()))
                .thenComparing(own -> own.port() != newer.port()))
        .map(DomainRoute::domain);
  }

  public boolean trustsIdentity() {
    return routes.values().stream().anyMatch(options -> options.forwardAuth().isPresent());
  }
}
