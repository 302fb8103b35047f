package dev.swarm.core.proxy;

import dev.swarm.core.control.service.RouteOptionAdmission;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.VersionNames;
import dev.swarm.core.route.internal.RouteChanges;
import dev.swarm.core.route.internal.RouteVersions;
import dev.swarm.core.spec.DomainRoute;
import dev.swarm.core.spec.DomainWildcards;
import dev.swarm.core.spec.RouteOptionException;
import dev.swarm.core.spec.RouteOptions;
import dev.swarm.core.spec.StackLabel;
import dev.swarm.core.spec.TaskFiles;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The routes of one version of a service.
 *
 * @param version see {@link RouteVersions}
 */
record VersionRoutes(long version, Map<DomainRoute, RouteOptions> routes) {
  /** Returns no routes if the tasks' access rules are unknown, as without their password file. */
  static VersionRoutes ofOutdated(Snapshot state, Service service, TaskTemplate tasks) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder()
        .putLabels(StackLabel.KEY, StackLabel.of(tasks.service()))
        .putAllLabels(RouteChanges.keptLabels(state, tasks));
    // A label gets the first secret that it names, so that password files are the current ones.
    spec.getTaskBuilder()
        .getContainerBuilder()
        .addAllSecrets(TaskFiles.secrets(service.spec().getTask()))
        .addAllSecrets(
            TaskFiles.secrets(tasks.spec()).stream().map(old -> current(state, old)).toList());
    try {
      return new VersionRoutes(
          RouteVersions.of(tasks), RouteOptionAdmission.options(state, spec.build()));
    } catch (RouteOptionException e) {
      return new VersionRoutes(RouteVersions.of(tasks), Map.of());
    }
  }

  private static SecretReference current(Snapshot state, SecretReference old) {
    String name = VersionNames.original(old.getSecretName());
    return state.secrets().stream()
        .filter(secret -> secret.name().equals(name))
        .findAny()
        .map(secret -> old.toBuilder().setSecretId(secret.id()).build())
        .orElse(old);
  }

  /** Returns the route that gets the requests for a path. */
  Optional<DomainRoute> receiver(String domain, String path) {
    return on(domain)
        .filter(route -> route.coversPath(path))
        .max(Comparator.comparing(DomainRoute::path));
  }

  Stream<DomainRoute> on(String domain) {
    return routes.keySet().stream().filter(route -> route.domain().equals(domain));
  }

  RouteOptions options(DomainRoute route) {
    return routes.getOrDefault(route, RouteOptions.NONE);
  }

  boolean forwards(DomainRoute route) {
    return options(route).redirect().isEmpty();
  }

  /**
   * Returns the domain whose rules these tasks apply to a newer route. A domain that they did not
   * serve, as after a rename, gets those of a domain that they did.
   */
  Optional<String> domainFor(DomainRoute newer) {
    return routes.keySet().stream()
        .filter(this::forwards)
        .min(
            Comparator.comparing((DomainRoute own) -> !own.domain().equals(newer.domain()))
                .thenComparing(own -> !DomainWildcards.overlap(own.domain(), newer.domain()))
                .thenComparing(own -> own.port() != newer.port()))
        .map(DomainRoute::domain);
  }

  boolean trustsIdentity() {
    return routes.values().stream().anyMatch(options -> options.forwardAuth().isPresent());
  }
}
