package dev.swarm.core.network.route;

import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.spec.OpenedWays;
import dev.swarm.core.model.spec.RouteOptions;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.net.IpLiteral;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A way for requests to reach a protected page without its checks.
 *
 * @param service the name of the service that has the port or the route
 * @param entrance a port's number or a route's address, as {@link OpenedWays} lists it
 * @param page the address of the protected route
 */
public record OpenWay(String service, String entrance, String page) {
  /** Returns all ways into the protected routes of these services, opened by name or not. */
  public static List<OpenWay> among(List<Site> sites) {
    DeclaredRoutes declared = new DeclaredRoutes(sites);
    List<OpenWay> ways = new ArrayList<>();
    for (Site site : sites) {
      SiteRoutes application = withTwins(declared, site);
      List<DomainRoute> pages = application.protectedRoutes().toList();
      ways.addAll(throughPorts(site.spec(), application));
      for (DomainRoute route : site.routes().all().filter(site.routes()::forwards).toList()) {
        Stream.concat(ownPages(application, pages, route), othersPages(declared, site, route))
            .forEach(page -> ways.add(new OpenWay(site.name(), route.address(), page.address())));
      }
    }
    return ways;
  }

  /** A site may run its application twice, and protect a path only on the second service. */
  private static SiteRoutes withTwins(DeclaredRoutes declared, Site site) {
    return site.routes()
        .all()
        .map(DomainRoute::domain)
        .distinct()
        .flatMap(declared::on)
        .map(DeclaredRoutes.Entry::site)
        .distinct()
        .filter(other -> !other.name().equals(site.name()) && other.runsLike(site))
        .map(Site::routes)
        .reduce(site.routes(), SiteRoutes::and);
  }

  /** Like {@link #among}, without the ways that their service's label lists. */
  public static List<OpenWay> withoutConsent(List<Site> sites) {
    Map<String, Set<String>> opened = new HashMap<>();
    sites.forEach(site -> opened.put(site.name(), OpenedWays.of(site.spec())));
    return among(sites).stream()
        .filter(way -> !opened.getOrDefault(way.service, Set.of()).contains(way.entrance))
        .toList();
  }

  /** Returns the ways from the ports that {@code spec} publishes to the pages of {@code routes}. */
  public static List<OpenWay> throughPorts(ServiceSpec spec, SiteRoutes routes) {
    List<OpenWay> ways = new ArrayList<>();
    for (PortConfig port : HostAddresses.ports(spec)) {
      if (port.getProtocol() == PortConfig.Protocol.TCP && !isOnLoopback(port)) {
        int target = port.getTargetPort() == 0 ? port.getPublishedPort() : port.getTargetPort();
        routes
            .protectedRoutes()
            .filter(page -> page.port() == target)
            .map(page ->
                new OpenWay(spec.getAnnotations().getName(), entrance(port), page.address()))
            .forEach(ways::add);
      }
    }
    return ways;
  }

  /** Names a port by its target if the swarm chooses the published port. */
  public static String entrance(PortConfig port) {
    return String.valueOf(
        port.getPublishedPort() == 0 ? port.getTargetPort() : port.getPublishedPort());
  }

  private static boolean isOnLoopback(PortConfig port) {
    return IpLiteral.parse(port.getHostIp()).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** A second domain or a stripped prefix leads to the same port under another address. */
  private static Stream<DomainRoute> ownPages(
      SiteRoutes routes, List<DomainRoute> protectedRoutes, DomainRoute entrance) {
    List<String> checks = routes.options(entrance).checks();
    return protectedRoutes.stream()
        .filter(page -> page.port() == entrance.port())
        .filter(page -> !checks.containsAll(routes.options(page).checks()))
        .filter(page -> shareAPage(routes, entrance, page))
        .filter(page -> !isExceptionTo(page, routes, entrance));
  }

  /**
   * Whether the route's own labels exempt it from the checks that {@code page} makes for a larger
   * part of the site. The exception then holds although another domain lacks it.
   */
  private static boolean isExceptionTo(DomainRoute page, SiteRoutes routes, DomainRoute entrance) {
    RouteOptions own = routes.options(entrance);
    return routes
        .receiver(entrance.domain(), own.strippedPrefix() + routes.page(page))
        .filter(above -> above.port() == entrance.port() && routes.forwards(above))
        .map(routes::options)
        .filter(above -> above.strippedPrefix().equals(own.strippedPrefix()))
        .filter(above -> above.checks().containsAll(routes.options(page).checks()))
        .isPresent();
  }

  /** If two routes lead to a common page, the top page of one of them is such a page. */
  private static boolean shareAPage(SiteRoutes routes, DomainRoute one, DomainRoute other) {
    return Stream.of(routes.page(one), routes.page(other))
        .anyMatch(page -> routes.leadsTo(one, page) && routes.leadsTo(other, page));
  }

  /** A rule for /admin does not apply to another service's route /admin/api. */
  private static Stream<DomainRoute> othersPages(
      DeclaredRoutes declared, Site site, DomainRoute entrance) {
    if (site.routes().options(entrance).restrictsAccess()) {
      return Stream.empty();
    }
    return declared
        .on(entrance.domain())
        .filter(above -> above.route().coversPath(entrance.path()))
        .filter(
            above -> !(above.route().equals(entrance) && above.site().name().equals(site.name())))
        .max(Comparator.comparing(above -> above.route().path()))
        .filter(above -> !above.site().name().equals(site.name()))
        .filter(above -> above.forwards() && above.options().restrictsAccess())
        .filter(above -> !isAuthService(site, above.options()))
        .map(DeclaredRoutes.Entry::route)
        .stream();
  }

  /** Visitors must reach the sign-in page of the service that a forward-auth label names. */
  private static boolean isAuthService(Site site, RouteOptions of) {
    String stack = StackLabel.of(site.spec().getAnnotations());
    return of.forwardAuth()
        .map(RouteOptions.ForwardAuth::service)
        .filter(name -> site.name().equals(name) || ServiceNames.matches(site.name(), stack, name))
        .isPresent();
  }

  private boolean isPort() {
    return !entrance.contains(".");
  }

  /** Names the way's port or route. */
  public String noun() {
    return (isPort() ? "the published port " : "the route ") + entrance;
  }

  public String describe() {
    return "%s of service %s reaches %s without its access checks".formatted(noun(), service, page);
  }

  /** Returns the remedy that closes the way. */
  public String closing() {
    return isPort()
        ? "remove the port, or publish it on 127.0.0.1"
        : "give the route the same access labels, redirect it, or remove it";
  }
}
