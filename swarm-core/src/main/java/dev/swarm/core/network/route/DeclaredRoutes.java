package dev.swarm.core.network.route;

import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.model.spec.RouteOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes of several services, by domain. */
final class DeclaredRoutes {
  private final Map<String, List<Entry>> byDomain = new HashMap<>();

  /** A route and its service. */
  record Entry(Site site, DomainRoute route) {
    RouteOptions options() {
      return site.routes().options(route);
    }

    boolean forwards() {
      return site.routes().forwards(route);
    }
  }

  DeclaredRoutes(List<Site> sites) {
    for (Site site : sites) {
      for (DomainRoute route : DomainRoute.of(site.spec())) {
        byDomain
            .computeIfAbsent(route.domain(), key -> new ArrayList<>())
            .add(new Entry(site, route));
      }
    }
  }

  Stream<Entry> on(String domain) {
    return byDomain.getOrDefault(domain, List.of()).stream();
  }

  /** Returns the route that gets an address's requests. An exact name hides a wildcard. */
  Optional<Entry> receiver(String domain, String path) {
    return on(byDomain.containsKey(domain) ? domain : DomainWildcards.covering(domain))
        .filter(entry -> entry.route().coversPath(path))
        .max(Comparator.comparing(entry -> entry.route().path()));
  }
}
