package dev.swarm.core.operation.proxy;

import dev.swarm.core.control.service.DomainAdmission;
import dev.swarm.core.control.service.RouteOptionAdmission;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.RouteOptionException;
import dev.swarm.core.model.spec.RouteOptions;
import dev.swarm.core.store.Snapshot;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A service that admits or denies a route's requests.
 *
 * @param address its virtual IP on {@code network}
 */
record AuthService(Service service, Network network, String address, int port, String uri) {
  /** Prefers {@code joined}, the network on which the proxy reaches the protected service. */
  static AuthService of(
      Snapshot state, Service protectedService, Network joined, RouteOptions.ForwardAuth endpoint)
      throws RouteOptionException {
    Service service = RouteOptionAdmission.authService(state, protectedService.spec(), endpoint);
    for (Network network :
        Stream.concat(Stream.of(joined), DomainAdmission.networks(state, service.spec()).stream())
            .toList()) {
      Optional<String> address = Backend.virtualIp(service, network);
      if (address.isPresent()) {
        return new AuthService(service, network, address.get(), endpoint.port(), endpoint.uri());
      }
    }
    throw new RouteOptionException(
        "its forward-auth service %s needs an overlay network and the endpoint mode vip"
            .formatted(service.name()));
  }
}
