package dev.swarm.core.network.route;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.OpenedWays;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.ClosedRoute;
import dev.swarm.v1.ProtectedRoute;
import dev.swarm.v1.ProxyData;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers the protected routes, so that none falls to another service's weaker route when its own
 * service drops it or is removed. Such a route is <em>closed</em>, and answers 404.
 */
public final class ProtectedRoutes {
  private ProtectedRoutes() {}

  /**
   * A closed route.
   *
   * @param receiver the service that would get the requests
   * @param through the receiver's route, which is shorter or a wildcard
   */
  public record Closed(ProtectedRoute route, ServiceSpec receiver, DomainRoute through) {
    public ClosedRoute status() {
      return ClosedRoute.newBuilder()
          .setAddress(address(route))
          .setService(route.getService())
          .setRelease(OpenedWays.command(receiver, List.of(address(route))))
          .build();
    }
  }

  private static String address(ProtectedRoute route) {
    return route.getDomain() + route.getPath();
  }

  private static Stream<ProtectedRoute> stored(Snapshot state) {
    return state.table(StoredKinds.PROXY).stream()
        .map(ProxyObject::data)
        .filter(ProxyData::hasProtectedRoute)
        .map(ProxyData::getProtectedRoute)
        .sorted(Comparator.comparing(ProtectedRoutes::address));
  }

  /** Returns the record of a route that is protected or closed. */
  public static Optional<ProtectedRoute> find(Snapshot state, String address) {
    return state
        .table(StoredKinds.PROXY)
        .find(ProxyObject.idOfProtectedRoute(address))
        .map(stored -> stored.data().getProtectedRoute());
  }

  private static Stream<ProtectedRoute> of(Site site) {
    return site.routes()
        .protectedRoutes()
        .map(route ->
            ProtectedRoute.newBuilder()
                .setDomain(route.domain())
                .setPath(route.path())
                .setService(site.name())
                .addAllChecks(site.routes().options(route).checks())
                .build());
  }

  public static List<Closed> closed(Snapshot state) {
    // Most records have a route, and then no password file needs to be read.
    List<ProtectedRoute> dropped = stored(state).filter(route -> isDropped(state, route)).toList();
    return dropped.isEmpty() ? List.of() : closed(dropped, Site.all(state));
  }

  private static boolean isDropped(Snapshot state, ProtectedRoute route) {
    return state.serviceNamed(route.getService()).stream()
        .flatMap(service -> DomainRoute.of(service.spec()).stream())
        .noneMatch(declared -> declared.address().equals(address(route)));
  }

  private static List<Closed> closed(List<ProtectedRoute> routes, List<Site> sites) {
    DeclaredRoutes declared = new DeclaredRoutes(sites);
    List<Closed> closed = new ArrayList<>();
    for (ProtectedRoute route : routes) {
      declared
          .receiver(route.getDomain(), route.getPath())
          .filter(receiver -> opens(receiver, route))
          .ifPresent(
              receiver -> closed.add(new Closed(route, receiver.site().spec(), receiver.route())));
    }
    return closed;
  }

  /** An owner who declares the address again, or edits the service's own rules, has decided. */
  private static boolean opens(DeclaredRoutes.Entry receiver, ProtectedRoute route) {
    return receiver.forwards()
        && !receiver.route().address().equals(address(route))
        && !receiver.site().name().equals(route.getService())
        && !receiver.options().checks().containsAll(route.getChecksList())
        && !OpenedWays.of(receiver.site().spec()).contains(address(route));
  }

  /** Returns the changes that record the protected routes, and forget those that are not closed. */
  public static List<Change> record(Snapshot state) {
    if (!state.has(ClusterFeature.PROTECTED_ROUTES) || state.holdsStill()) {
      return List.of();
    }
    List<Site> sites = Site.all(state);
    List<ProtectedRoute> stored = stored(state).toList();
    Map<String, ProtectedRoute> wanted = new TreeMap<>();
    sites.stream()
        .flatMap(ProtectedRoutes::of)
        .forEach(route -> wanted.putIfAbsent(address(route), route));
    closed(stored, sites).forEach(one -> wanted.putIfAbsent(address(one.route()), one.route()));
    Set<String> unknown = withUnknownRules(sites);
    List<Change> changes = new ArrayList<>();
    for (ProtectedRoute route : stored) {
      if (!wanted.containsKey(address(route)) && !unknown.contains(address(route))) {
        changes.add(
            new Change.Remove(StoredKinds.PROXY, ProxyObject.idOfProtectedRoute(address(route))));
      }
      wanted.remove(address(route), route);
    }
    for (ProtectedRoute route : wanted.values()) {
      ProxyData data = ProxyData.newBuilder().setProtectedRoute(route).build();
      changes.add(new Change.Put<>(StoredKinds.PROXY, new ProxyObject(Meta.NONE, data)));
    }
    return changes;
  }

  /** Returns the addresses of the services whose options are invalid. */
  private static Set<String> withUnknownRules(List<Site> sites) {
    return sites.stream()
        .filter(site -> site.routes().all().findAny().isEmpty())
        .flatMap(site -> DomainRoute.of(site.spec()).stream())
        .map(DomainRoute::address)
        .collect(Collectors.toSet());
  }

  /**
   * Describes the routes that close when a service gets another spec.
   *
   * @param next empty if the service is removed
   */
  public static List<String> warnings(Snapshot state, ServiceSpec old, Optional<ServiceSpec> next) {
    Site before = Site.of(state, old);
    List<ProtectedRoute> routes = of(before).toList();
    if (routes.isEmpty()) {
      return List.of();
    }
    List<Site> after =
        new ArrayList<>(
            Site.matching(state, spec -> !spec.getAnnotations().getName().equals(before.name())));
    next.ifPresent(spec -> after.add(Site.of(state, spec)));
    return closed(routes, after).stream().map(closed -> warning(state, closed)).toList();
  }

  private static String warning(Snapshot state, Closed closed) {
    String address = address(closed.route());
    String receiver = closed.receiver().getAnnotations().getName();
    return state.has(ClusterFeature.PROTECTED_ROUTES)
        ? "%s was protected, and now answers 404: to let service %s serve it without those checks, run '%s'"
            .formatted(address, receiver, closed.status().getRelease())
        : "service %s now serves %s without its access checks; %s"
            .formatted(receiver, address, ClusterFeature.PROTECTED_ROUTES.refusal("close it"));
  }
}
