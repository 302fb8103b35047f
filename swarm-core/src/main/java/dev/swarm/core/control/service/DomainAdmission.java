package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Networks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.network.route.MainNetwork;
import dev.swarm.core.network.route.ProtectedRoutes;
import dev.swarm.core.network.route.RouteChanges;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.EndpointSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks a service's domains. One stack owns a domain; services without a stack count as one. */
public final class DomainAdmission {
  private static final int ROUTES_MAX = 100;
  private static final int DOMAINS_MAX = 500;

  /** Keeps the proxy's config well below the size limit of a message to an agent. */
  private static final int ALL_ROUTES_MAX = 1000;

  private DomainAdmission() {}

  static Optional<Rejection> check(SpecChange change) {

    return routes(change).or(() -> RouteOptionAdmission.check(change));
  }

  private static Optional<Rejection> routes(SpecChange change) {
    ServiceSpec spec = change.spec();
    List<String> entries = DomainRoute.entries(spec);
    Optional<ServiceSpec> old = change.old().map(Service::spec);
    if (entries.isEmpty() || change.origin() == SpecChange.Origin.AUTOMATIC_ROLLBACK) {
      return Checks.OK;
    }
    Snapshot state = change.state();
    boolean same = old.map(DomainRoute::entries).equals(Optional.of(entries));
    if (!same && !RouteChanges.isProxyEnabled(state)) {
      change.warn(
          "service %s has a domain, but the proxy is disabled; an administrator can run 'swarm proxy enable'"
              .formatted(spec.getAnnotations().getName()));
    }
    boolean wasUnreachable = same && old.filter(before -> !isReachable(state, before)).isPresent();
    return Checks.refuseIf(
            !wasUnreachable && !isReachable(state, spec),
            "a service with a domain needs an overlay network and the endpoint mode vip: add one"
                + " with --network")
        .or(() -> same ? Checks.OK : syntax(entries))
        .or(() -> same && haveOneOwner(old.orElseThrow(), spec) ? Checks.OK : conflict(change));
  }

  private static Optional<Rejection> syntax(List<String> entries) {
    return Checks.refuseIf(
            entries.size() > ROUTES_MAX,
            "a service can have at most " + ROUTES_MAX + " domains and paths")
        .or(() ->
            Checks.each(
                entries,
                entry ->
                    Checks.refuseIf(
                        DomainRoute.parse(entry).isEmpty(),
                        "invalid entry '%s' in the label %s: write %s"
                            .formatted(
                                HostPort.excerpt(entry), DomainRoute.LABEL, DomainRoute.SYNTAX))));
  }

  private static boolean isReachable(Snapshot state, ServiceSpec spec) {
    return spec.getEndpoint().getMode() != EndpointSpec.ResolutionMode.DNSRR
        && network(state, spec).isPresent();
  }

  /** Returns the network that the proxy joins for the service. */
  public static Optional<Network> network(Snapshot state, ServiceSpec spec) {
    return networks(state, spec).stream().findFirst();
  }

  /** Returns the networks on which the proxy could reach the service, the best first. */
  public static List<Network> networks(Snapshot state, ServiceSpec spec) {
    return spec.getTask().getNetworksList().stream()
        .flatMap(attachment -> Networks.find(attachment.getTarget(), state).stream())
        .filter(network -> network.spansNodes() && !network.isIngress())
        .sorted(
            Comparator.comparing(
                network -> network.object().getSpec(), MainNetwork.order(spec.getAnnotations())))
        .toList();
  }

  /** Whether two services may share a domain. */
  public static boolean haveOneOwner(ServiceSpec one, ServiceSpec other) {
    String stack = StackLabel.of(one.getAnnotations());
    return stack.equals(StackLabel.of(other.getAnnotations()));
  }

  private static Optional<Rejection> conflict(SpecChange change) {
    ServiceSpec spec = change.spec();
    List<DomainRoute> wanted = DomainRoute.of(spec);
    if (wanted.stream().map(DomainRoute::address).distinct().count() < wanted.size()) {
      return Optional.of(
          Refuse.invalid("the label " + DomainRoute.LABEL + " names a domain and path twice"));
    }
    Set<String> domains =
        wanted.stream().map(DomainRoute::domain).collect(Collectors.toCollection(HashSet::new));
    int routes = wanted.size() + ProtectedRoutes.closed(change.state()).size();
    for (Service other :
        change.state().services().stream()
            .filter(service -> !service.id().equals(change.oldId()))
            .sorted(Comparator.comparing(Service::name))
            .toList()) {
      for (DomainRoute taken : DomainRoute.of(other.spec())) {
        domains.add(taken.domain());
        routes++;
        if (!haveOneOwner(spec, other.spec())
            && wanted.stream().anyMatch(route -> route.domain().equals(taken.domain()))) {
          return Optional.of(
              Refuse.exists(
                  "domain %s belongs to service %s, which is not in the same stack"
                      .formatted(taken.domain(), other.name())));
        }
        // No error, because a deploy may be moving the route.
        if (wanted.stream()
            .anyMatch(route ->
                route.domain().equals(taken.domain()) && route.path().equals(taken.path()))) {
          change.warn(
              "service %s also has the route %s%s: the older service gets its requests"
                  .formatted(other.name(), taken.domain(), taken.path()));
        }
      }
    }
    return Checks.refuseIf(
        domains.size() > DOMAINS_MAX || routes > ALL_ROUTES_MAX,
        "a swarm can have at most %d domains and %d routes, including closed routes"
            .formatted(DOMAINS_MAX, ALL_ROUTES_MAX));
  }
}
