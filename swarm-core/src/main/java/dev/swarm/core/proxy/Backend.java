package dev.swarm.core.proxy;

import dev.swarm.core.control.service.DomainAdmission;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.spec.BackendProtocol;
import dev.swarm.core.spec.DomainRoute;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A route, and how the proxy reaches its service.
 *
 * @param address the service's virtual IP, which no other stack can claim as it could a name
 */
record Backend(DomainRoute route, Service service, Network network, String address) {
  /**
   * Returns each domain's backends, the longest path first. If services claim the same, as during a
   * deploy or after a rollback, the oldest wins.
   */
  static SortedMap<String, List<Backend>> byDomain(Snapshot state) {
    SortedMap<String, List<Backend>> domains = new TreeMap<>();
    state.services().stream()
        .filter(service -> service.spec().getAnnotations().containsLabels(DomainRoute.LABEL))
        .sorted(
            Comparator.comparingLong((Service service) -> service.meta().createdAtMillis())
                .thenComparing(Service::name))
        .flatMap(service -> of(state, service))
        .forEach(
            backend -> {
              List<Backend> others =
                  domains.computeIfAbsent(backend.route.domain(), key -> new ArrayList<>());
              if (others.stream()
                  .allMatch(
                      other ->
                          DomainAdmission.haveOneOwner(other.service.spec(), backend.service.spec())
                              && !other.route.path().equals(backend.route.path()))) {
                others.add(backend);
                others.sort(Comparator.comparing((Backend one) -> one.route.path()).reversed());
              }
            });
    return domains;
  }

  private static Stream<Backend> of(Snapshot state, Service service) {
    return DomainAdmission.network(state, service.spec()).stream()
        .flatMap(
            network ->
                service.endpoint().getVirtualIpsList().stream()
                    .filter(ip -> ip.getNetworkId().equals(network.id()))
                    .flatMap(
                        ip ->
                            DomainRoute.of(service.spec()).stream()
                                .map(
                                    route ->
                                        new Backend(
                                            route,
                                            service,
                                            network,
                                            ip.getAddr().replaceFirst("/.*", "")))));
  }

  BackendProtocol protocol() {
    return BackendProtocol.HTTP;
  }
}
