package dev.swarm.core.route.internal;

import dev.swarm.core.spec.DomainRoute;
import dev.swarm.core.spec.DomainWildcards;
import dev.swarm.core.spec.RouteOptions;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes of one version of a service, with their options. */
public final class SiteRoutes {
  private final Map<DomainRoute, RouteOptions> routes;

  public SiteRoutes(Map<DomainRoute, RouteOptions> routes) {
    this.routes = routes;
  }

  public Stream<DomainRoute> all() {
    return routes.keySet().stream();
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
