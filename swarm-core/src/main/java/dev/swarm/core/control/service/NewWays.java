package dev.swarm.core.control.service;

import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.network.route.OpenWay;
import dev.swarm.core.network.route.Site;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the {@linkplain OpenWay open ways} that a change adds. */
final class NewWays {
  private final Site old;
  private final Site next;

  /** The other services that have one of the new spec's domains. */
  private final List<Site> neighbors;

  private NewWays(SpecChange change) {
    Snapshot state = change.state();
    old = Site.of(state, change.storedSpec());
    next = Site.of(state, change.spec());
    Set<String> domains = next.routes().all().map(DomainRoute::domain).collect(Collectors.toSet());
    neighbors =
        domains.isEmpty() ? List.of() : Site.matching(state, spec -> sharesADomain(spec, domains));
  }

  private boolean sharesADomain(ServiceSpec other, Set<String> domains) {
    return !other.getAnnotations().getName().equals(next.name())
        && DomainRoute.of(other).stream().anyMatch(route -> domains.contains(route.domain()));
  }

  /** Returns the ways that no label lists, and that were listed or did not exist before. */
  static List<OpenWay> withoutConsent(SpecChange change) {
    NewWays ways = new NewWays(change);
    List<OpenWay> added = new ArrayList<>(OpenWay.withoutConsent(ways.with(ways.next)));
    added.removeAll(new HashSet<>(OpenWay.withoutConsent(ways.with(ways.old))));
    added.removeIf(ways::losesOnlyItsOwnChecks);
    return added;
  }

  /**
   * Whether the owner removes the access labels of a route below another service's route. A deploy
   * that opens a whole site may reach the two services in either order.
   */
  private boolean losesOnlyItsOwnChecks(OpenWay way) {
    return way.service().equals(next.name())
        && protects(old, way.entrance())
        && !protects(next, way.page());
  }

  private static boolean protects(Site site, String address) {
    return site.routes().protectedRoutes().anyMatch(route -> route.address().equals(address));
  }

  /** Returns the new ways, listed or not, to the pages that are protected before the change. */
  static List<OpenWay> toProtectedPages(SpecChange change) {
    NewWays ways = new NewWays(change);
    List<Site> before = ways.with(ways.old);
    Set<String> pages =
        before.stream()
            .flatMap(site -> site.routes().protectedRoutes())
            .map(DomainRoute::address)
            .collect(Collectors.toSet());
    Set<OpenWay> added = new LinkedHashSet<>(OpenWay.among(ways.with(ways.next)));
    added.addAll(OpenWay.throughPorts(ways.next.spec(), ways.old.routes()));
    OpenWay.among(before).forEach(added::remove);
    return added.stream()
        .filter(way -> pages.contains(way.page()) && way.service().equals(ways.next.name()))
        .toList();
  }

  private List<Site> with(Site own) {
    return Stream.concat(neighbors.stream(), Stream.of(own)).toList();
  }
}
