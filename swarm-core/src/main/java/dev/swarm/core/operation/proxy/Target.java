package dev.swarm.core.operation.proxy;

import dev.swarm.core.model.spec.BackendProtocol;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RouteOptions;

/** How one version of a service expects a route's requests. */
record Target(int port, BackendProtocol protocol, String strippedPrefix) {
  static Target of(DomainRoute route, RouteOptions options) {
    return new Target(route.port(), options.protocol(), options.strippedPrefix());
  }
}
