package dev.swarm.core.operation.proxy;

import dev.swarm.core.control.service.DomainAdmission;
import dev.swarm.core.control.service.RouteOptionAdmission;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.model.spec.RouteOptionException;
import dev.swarm.core.model.spec.RouteOptions;
import dev.swarm.core.model.spec.StrayAccessLabel;
import dev.swarm.core.network.route.RouteVersions;
import dev.swarm.core.network.route.SiteRoutes;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives one service's backends from its labels and its tasks. While an outdated task can serve,
 * it keeps its port, and its access rules apply in addition to the newest ones. All tasks share the
 * access rules, because the virtual IP can lead to any of them.
 */
final class ServiceBackends {
  private final Snapshot state;
  private final Service service;
  private final Network network;
  private final String address;
  private final Set<String> declaredDomains;
  private final List<VersionRoutes> outdated;
  private final Set<Long> currentVersions;
  private final SiteRoutes newest;
  private final List<StrayAccessLabel> strayLabels;
  private Optional<String> optionError = Optional.empty();

  private ServiceBackends(
      Snapshot state,
      Service service,
      Network network,
      String address,
      List<TaskTemplate> live,
      Set<String> declaredDomains) {
    this.state = state;
    this.service = service;
    this.network = network;
    this.address = address;
    this.declaredDomains = declaredDomains;
    strayLabels = StrayAccessLabel.of(service.spec());
    outdated =
        live.stream()
            .filter(tasks -> !service.template().runsLike(tasks))
            .map(tasks -> VersionRoutes.ofOutdated(state, service, tasks))
            .toList();
    currentVersions =
        live.stream()
            .filter(service.template()::runsLike)
            .map(RouteVersions::of)
            .collect(Collectors.toSet());
    Map<DomainRoute, RouteOptions> routes = new LinkedHashMap<>();
    try {
      routes.putAll(RouteOptionAdmission.options(state, service.spec()));
    } catch (RouteOptionException e) {
      optionError = describe(e.getMessage());
      DomainRoute.of(service.spec()).forEach(route -> routes.put(route, RouteOptions.NONE));
    }
    newest = new SiteRoutes(routes);
  }

  /** Returns empty if the proxy cannot reach the service. */
  static Optional<ServiceBackends> of(
      Snapshot state, Service service, Set<String> declaredDomains) {
    List<TaskTemplate> live = RouteVersions.live(state, service);
    Optional<Network> chosen =
        DomainAdmission.networks(state, service.spec()).stream()
            .min(
                Comparator.comparing(
                    network -> !live.stream().allMatch(tasks -> isOn(tasks, network))));
    return chosen.flatMap(network ->
        Backend.virtualIp(service, network)
            .map(address ->
                new ServiceBackends(state, service, network, address, live, declaredDomains)));
  }

  private static boolean isOn(TaskTemplate tasks, Network network) {
    return tasks.spec().getNetworksList().stream()
        .map(NetworkAttachmentConfig::getTarget)
        .anyMatch(target -> target.equals(network.id()) || network.isNamedBy(target));
  }

  private Optional<String> describe(@Nullable String error) {
    return Optional.of("service " + service.name() + ": " + error);
  }

  private Optional<String> strayLabel(DomainRoute route) {
    return strayLabels.stream()
        .filter(label -> label.covers(route))
        .findFirst()
        .flatMap(label -> describe(label.describe()));
  }

  /** Returns a backend for each route in the label. */
  Stream<Backend> declared() {
    return newest.all().map(route -> backend(route, route.path()));
  }

  /** Returns backends for the paths that have rules of their own only in other labels. */
  Stream<Backend> inherited() {
    return newest
        .all()
        .filter(route -> redirect(route).isEmpty())
        .flatMap(route ->
            otherPaths(route)
                .filter(path -> !path.equals(route.path()))
                .filter(path -> newest.receiver(route.domain(), path).equals(Optional.of(route)))
                .map(path -> backend(route, path)));
  }

  private Stream<String> otherPaths(DomainRoute route) {
    return Stream.concat(
            outdated.stream()
                .map(VersionRoutes::routes)
                .flatMap(old -> old.domainFor(route).stream().flatMap(old::on)),
            newest.options(route).redirect().stream().flatMap(newest::on))
        .map(DomainRoute::path)
        .distinct();
  }

  /** Browsers remember a permanent redirect, so it must not lead to a certificate error. */
  private Optional<String> redirect(DomainRoute route) {
    return newest
        .options(route)
        .redirect()
        .filter(target -> !awaitsCertificate(target) || !canServeMeanwhile(route, target));
  }

  private boolean awaitsCertificate(String target) {
    return Stream.of(target, DomainWildcards.covering(target))
        .filter(declaredDomains::contains)
        .limit(1)
        .anyMatch(name -> !ProxyCatalog.hasCertificate(state, name));
  }

  /** The target's rules protect the service's pages only if both addresses lead to the same one. */
  private boolean canServeMeanwhile(DomainRoute route, String target) {
    Target own = Target.of(route, newest.options(route));
    return newest.protectedRoutes().findAny().isEmpty()
        || newest
            .receiver(target, route.path())
            .filter(same -> Target.of(same, newest.options(same)).equals(own))
            .isPresent();
  }

  /** {@code path} is that of {@code route}, or one below it. */
  private Backend backend(DomainRoute route, String path) {
    Optional<String> error = optionError.or(() -> strayLabel(route));
    Optional<String> redirect = redirect(route);
    RouteOptions options = newest.options(route);
    AccessRules access = AccessRules.OPEN;
    Targets targets = new Targets(Target.of(route, options), new TreeMap<>(), new TreeSet<>());
    try {
      access = redirect.isPresent() ? AccessRules.ofRedirect(options) : newestRules(route, path);
    } catch (RouteOptionException e) {
      error = describe(e.getMessage());
    }
    if (redirect.isEmpty()) {
      for (VersionRoutes old : outdated) {
        access = access.and(addVersion(old, route, path, targets));
      }
    }
    return new Backend(
        new DomainRoute(route.domain(), path, route.port()),
        service,
        network,
        address,
        options,
        error,
        redirect,
        access,
        targets);
  }

  /** While a route's redirect waits, the route is as restricted as the redirect's target. */
  private AccessRules newestRules(DomainRoute route, String path) throws RouteOptionException {
    AccessRules own = rules(newest, route);
    Optional<DomainRoute> target =
        newest.options(route).redirect().flatMap(domain -> newest.receiver(domain, path));
    return target.isPresent() ? own.and(rules(newest, target.get())) : own;
  }

  /** Adds an outdated version to {@code targets}, and returns its access rules. */
  private AccessRules addVersion(
      VersionRoutes tasks, DomainRoute route, String path, Targets targets) {
    SiteRoutes old = tasks.routes();
    boolean isDistinct = !currentVersions.contains(tasks.version());
    Optional<DomainRoute> own = old.domainFor(route).flatMap(domain -> old.receiver(domain, path));
    Optional<AccessRules> access =
        own.filter(old::forwards).flatMap(found -> knownRules(old, found));
    if (isDistinct && access.isEmpty()) {
      targets.excluded().add(tasks.version());
    } else if (isDistinct) {
      own.map(found -> Target.of(found, old.options(found)))
          .filter(target -> !target.equals(targets.newest()))
          .ifPresent(target -> targets.outdated().put(tasks.version(), target));
    }
    return access.orElse(AccessRules.OPEN);
  }

  private Optional<AccessRules> knownRules(SiteRoutes version, DomainRoute route) {
    try {
      return Optional.of(rules(version, route));
    } catch (RouteOptionException e) {
      return Optional.empty();
    }
  }

  private AccessRules rules(SiteRoutes version, DomainRoute route) throws RouteOptionException {
    RouteOptions options = version.options(route);
    Optional<AuthService> auth = Optional.empty();
    if (options.forwardAuth().isPresent()) {
      auth =
          Optional.of(
              AuthService.of(
                  state, service, network, withCurrentPort(options.forwardAuth().get())));
    }
    return AccessRules.of(options, auth, version.trustsIdentity());
  }

  /** The same deploy may have moved the forward-auth service to another port. */
  private RouteOptions.ForwardAuth withCurrentPort(RouteOptions.ForwardAuth endpoint) {
    List<Integer> ports =
        newest
            .all()
            .flatMap(route -> newest.options(route).forwardAuth().stream())
            .filter(current -> current.service().equals(endpoint.service()))
            .map(RouteOptions.ForwardAuth::port)
            .toList();
    return ports.isEmpty() || ports.contains(endpoint.port())
        ? endpoint
        : new RouteOptions.ForwardAuth(endpoint.service(), ports.getFirst(), endpoint.uri());
  }
}
