package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.model.spec.RouteOptionException;
import dev.swarm.core.model.spec.RouteOptionParser;
import dev.swarm.core.model.spec.RouteOptions;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks the options of a service's routes, also when their secret is rotated. */
public final class RouteOptionAdmission {
  /** Keeps the password hashes within a secret's size limit, and half of the config's free. */
  private static final int ALL_KIB_MAX = 480;

  private RouteOptionAdmission() {}

  /** Returns the options of each of the service's routes. */
  public static Map<DomainRoute, RouteOptions> options(Snapshot state, ServiceSpec spec)
      throws RouteOptionException {
    return RouteOptionParser.parse(spec, id -> state.secrets().find(id).map(Secret::data));
  }

  /**
   * Returns the service that a {@code forward-auth} label names. It must be one that the protected
   * service can reach anyway, or the proxy would open other stacks to a deployer.
   */
  public static Service authService(
      Snapshot state, ServiceSpec spec, RouteOptions.ForwardAuth endpoint)
      throws RouteOptionException {
    Service service =
        named(state, spec, endpoint)
            .orElseThrow(() ->
                new RouteOptionException(
                    "its forward-auth service %s does not exist".formatted(endpoint.service())));
    List<Network> own = DomainAdmission.networks(state, spec);
    boolean inOneStack =
        !StackLabel.of(spec.getAnnotations()).isEmpty()
            && DomainAdmission.haveOneOwner(spec, service.spec());
    if (!inOneStack
        && DomainAdmission.networks(state, service.spec()).stream().noneMatch(own::contains)) {
      throw new RouteOptionException(
          "the forward-auth service %s is not in the same stack: attach both services to one overlay network"
              .formatted(endpoint.service()));
    }
    return service;
  }

  private static Optional<Service> named(
      Snapshot state, ServiceSpec spec, RouteOptions.ForwardAuth endpoint) {
    return state
        .serviceNamed(
            ServiceNames.fullName(StackLabel.of(spec.getAnnotations()), endpoint.service()))
        .or(() -> state.serviceNamed(endpoint.service()));
  }

  static Optional<Rejection> check(SpecChange change) {
    ServiceSpec spec = change.spec();
    ServiceSpec old = change.storedSpec();
    Set<String> keys = RouteOption.labels(spec).keySet();
    if (keys.isEmpty() || inputs(spec).equals(inputs(old))) {
      return Checks.OK;
    }
    return Checks.each(
            keys,
            key ->
                change.origin().restores() || old.getAnnotations().containsLabels(key)
                    ? Checks.OK
                    : known(key))
        .or(() -> values(change, old));
  }

  private static List<Object> inputs(ServiceSpec spec) {
    return List.of(
        RouteOption.labels(spec),
        DomainRoute.entries(spec),
        StackLabel.of(spec.getAnnotations()),
        TaskFiles.secrets(spec.getTask()));
  }

  private static Optional<Rejection> known(String key) {
    return RouteOption.of(key).isPresent()
        ? Checks.OK
        : Optional.of(
            Refuse.invalid(
                "unknown route option %s; did you mean %s?"
                    .formatted(HostPort.excerpt(key), RouteOption.nearestLabel(key))));
  }

  private static Optional<Rejection> values(SpecChange change, ServiceSpec old) {
    Snapshot state = change.state();
    Map<DomainRoute, RouteOptions> routes;
    try {
      routes = options(state, change.spec());
      checkAuthServices(change, routes.values());
    } catch (RouteOptionException e) {
      return Optional.of(Refuse.invalid(String.valueOf(e.getMessage())));
    }
    int growth = RouteOptionParser.configBytes(routes) - bytes(state, old);
    return Checks.refuseIf(
        growth > 0
            && growth + state.services().stream().mapToLong(one -> bytes(state, one.spec())).sum()
                > ALL_KIB_MAX << 10,
        "the route options of all services need over %d KiB in the proxy's configuration: use fewer routes, users, addresses or headers"
            .formatted(ALL_KIB_MAX));
  }

  /** The same deploy may yet create the service. Until then, the proxy denies all requests. */
  private static void checkAuthServices(SpecChange change, Collection<RouteOptions> routes)
      throws RouteOptionException {
    for (RouteOptions options : routes) {
      Optional<RouteOptions.ForwardAuth> endpoint = options.forwardAuth();
      if (endpoint.isPresent()
          && change.origin().isRequested()
          && named(change.state(), change.spec(), endpoint.get()).isPresent()) {
        var _ = authService(change.state(), change.spec(), endpoint.get());
      }
    }
  }

  private static int bytes(Snapshot state, ServiceSpec spec) {
    try {
      return RouteOptionParser.configBytes(options(state, spec));
    } catch (RouteOptionException e) {
      return 0; // the proxy leaves out the service's routes
    }
  }
}
