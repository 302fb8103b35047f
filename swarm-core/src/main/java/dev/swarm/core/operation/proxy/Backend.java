package dev.swarm.core.operation.proxy;

import dev.swarm.core.control.service.DomainAdmission;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RouteOptions;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A route, and how the proxy reaches its service.
 *
 * @param address the service's virtual IP, which no other stack can claim as it could a name
 * @param options those of the newest labels
 * @param optionError if present, the route must not be served, because its access rules are unknown
 * @param redirect absent while the redirect of {@code options} waits for a certificate
 */
record Backend(
    DomainRoute route,
    Service service,
    Network network,
    String address,
    RouteOptions options,
    Optional<String> optionError,
    Optional<String> redirect,
    AccessRules access,
    Targets targets) {
  /**
   * Returns each domain's backends, the longest path first. If services claim the same, as during a
   * deploy or after a rollback, the oldest wins, and the access rules of all apply.
   */
  static SortedMap<String, List<Backend>> byDomain(Snapshot state) {
    Set<String> declared = domains(state);
    List<ServiceBackends> services =
        oldestFirst(state)
            .flatMap(service -> ServiceBackends.of(state, service, declared).stream())
            .toList();
    SortedMap<String, List<Backend>> domains = new TreeMap<>();
    services.stream()
        .flatMap(ServiceBackends::declared)
        .forEach(backend -> backend.addUnlessClaimed(domains));
    services.stream()
        .flatMap(ServiceBackends::inherited)
        .filter(backend -> backend.isReceivedByItsService(domains))
        .forEach(backend -> backend.addUnlessClaimed(domains));
    return domains;
  }

  /** Returns the keys of {@link #byDomain}, without parsing options and password files. */
  static SortedSet<String> domains(Snapshot state) {
    return withDomains(state)
        .filter(service -> isReachable(state, service))
        .flatMap(service -> DomainRoute.of(service.spec()).stream())
        .map(DomainRoute::domain)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the services with domains, in the order in which they win a claim. */
  static Stream<Service> oldestFirst(Snapshot state) {
    return withDomains(state)
        .sorted(
            Comparator.comparingLong((Service service) -> service.meta().createdAtMillis())
                .thenComparing(Service::name));
  }

  private static Stream<Service> withDomains(Snapshot state) {
    return state.services().stream()
        .filter(service -> service.spec().getAnnotations().containsLabels(DomainRoute.LABEL));
  }

  private void addUnlessClaimed(SortedMap<String, List<Backend>> domains) {
    List<Backend> others = domains.computeIfAbsent(route.domain(), key -> new ArrayList<>());
    if (others.stream().allMatch(this::canShareDomainWith)) {
      others.add(this);
      others.sort(Comparator.comparing((Backend one) -> one.route.path()).reversed());
    } else {
      others.replaceAll(other -> isHiddenBy(other) ? other.alsoRequiring(access) : other);
    }
  }

  private boolean isHiddenBy(Backend other) {
    return DomainAdmission.haveOneOwner(other.service.spec(), service.spec())
        && other.route.path().equals(route.path())
        && other.redirect.isEmpty();
  }

  private Backend alsoRequiring(AccessRules rules) {
    return new Backend(
        route,
        service,
        network,
        address,
        options,
        optionError,
        redirect,
        access.and(rules),
        targets);
  }

  private boolean canShareDomainWith(Backend other) {
    return DomainAdmission.haveOneOwner(other.service.spec(), service.spec())
        && !other.route.path().equals(route.path());
  }

  private boolean isReceivedByItsService(SortedMap<String, List<Backend>> domains) {
    return domains.getOrDefault(route.domain(), List.of()).stream()
        .filter(other -> other.route.coversPath(route.path()))
        .findFirst()
        .filter(receiver -> receiver.service.id().equals(service.id()))
        .isPresent();
  }

  private static boolean isReachable(Snapshot state, Service service) {
    return DomainAdmission.network(state, service.spec())
        .flatMap(network -> virtualIp(service, network))
        .isPresent();
  }

  static Optional<String> virtualIp(Service service, Network network) {
    return service.endpoint().getVirtualIpsList().stream()
        .filter(ip -> ip.getNetworkId().equals(network.id()))
        .map(ip -> ip.getAddr().replaceFirst("/.*", ""))
        .findFirst();
  }

  /** Returns the networks that the proxy must join for this route. */
  Stream<Network> networks() {
    return Stream.concat(Stream.of(network), access.auths().stream().map(AuthService::network));
  }

  boolean isStopped() {
    return StoppedServices.wantsNoTasks(service.spec());
  }
}
