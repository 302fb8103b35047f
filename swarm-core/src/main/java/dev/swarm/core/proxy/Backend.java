package dev.swarm.core.proxy;

import dev.swarm.core.control.service.DomainAdmission;
import dev.swarm.core.control.service.RouteOptionAdmission;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.spec.BackendProtocol;
import dev.swarm.core.spec.DomainRoute;
import dev.swarm.core.spec.RouteOptionException;
import dev.swarm.core.spec.RouteOptions;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
 * @param optionError if present, the route must not be served, because its access rules are unknown
 */
record Backend(
    DomainRoute route,
    Service service,
    Network network,
    String address,
    RouteOptions options,
    Optional<String> optionError) {
  /**
   * Returns each domain's backends, the longest path first. If services claim the same, as during a
   * deploy or after a rollback, the oldest wins.
   */
  static SortedMap<String, List<Backend>> byDomain(Snapshot state) {
    SortedMap<String, List<Backend>> domains = new TreeMap<>();
    withDomains(state)
        .sorted(
            Comparator.comparingLong((Service service) -> service.meta().createdAtMillis())
                .thenComparing(Service::name))
        .flatMap(service -> of(state, service))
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

  private static Stream<Service> withDomains(Snapshot state) {
    return state.services().stream()
        .filter(service -> service.spec().getAnnotations().containsLabels(DomainRoute.LABEL));
  }

  private void addUnlessClaimed(SortedMap<String, List<Backend>> domains) {
    List<Backend> others = domains.computeIfAbsent(route.domain(), key -> new ArrayList<>());
    if (others.stream().allMatch(this::canShareDomainWith)) {
      others.add(this);
      others.sort(Comparator.comparing((Backend one) -> one.route.path()).reversed());
    }
  }

  private boolean canShareDomainWith(Backend other) {
    return DomainAdmission.haveOneOwner(other.service.spec(), service.spec())
        && !other.route.path().equals(route.path());
  }

  private static boolean isReachable(Snapshot state, Service service) {
    return DomainAdmission.network(state, service.spec())
        .flatMap(network -> virtualIp(service, network))
        .isPresent();
  }

  private static Optional<String> virtualIp(Service service, Network network) {
    return service.endpoint().getVirtualIpsList().stream()
        .filter(ip -> ip.getNetworkId().equals(network.id()))
        .map(ip -> ip.getAddr().replaceFirst("/.*", ""))
        .findFirst();
  }

  private static Stream<Backend> of(Snapshot state, Service service) {
    Optional<Network> network = DomainAdmission.network(state, service.spec());
    if (network.isEmpty()) {
      return Stream.empty();
    }
    return virtualIp(service, network.get()).stream()
        .flatMap(address -> of(state, service, network.get(), address));
  }

  private static Stream<Backend> of(
      Snapshot state, Service service, Network network, String address) {
    try {
      Optional<String> noError = Optional.empty();
      return RouteOptionAdmission.options(state, service.spec()).entrySet().stream()
          .map(
              route ->
                  new Backend(
                      route.getKey(), service, network, address, route.getValue(), noError));
    } catch (RouteOptionException e) {
      Optional<String> error = Optional.of("service " + service.name() + ": " + e.getMessage());
      return DomainRoute.of(service.spec()).stream()
          .map(route -> new Backend(route, service, network, address, RouteOptions.NONE, error));
    }
  }

  BackendProtocol protocol() {
    return options.protocol();
  }
}
