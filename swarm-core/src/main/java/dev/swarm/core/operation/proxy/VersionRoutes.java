package dev.swarm.core.operation.proxy;

import dev.swarm.core.control.service.RouteOptionAdmission;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.VersionNames;
import dev.swarm.core.model.spec.RouteOptionException;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.network.route.RouteChanges;
import dev.swarm.core.network.route.RouteVersions;
import dev.swarm.core.network.route.SiteRoutes;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Map;

/**
 * The routes of a service's outdated tasks.
 *
 * @param version see {@link RouteVersions}
 */
record VersionRoutes(long version, SiteRoutes routes) {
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
          RouteVersions.of(tasks),
          new SiteRoutes(RouteOptionAdmission.options(state, spec.build())));
    } catch (RouteOptionException e) {
      return new VersionRoutes(RouteVersions.of(tasks), new SiteRoutes(Map.of()));
    }
  }

  private static SecretReference current(Snapshot state, SecretReference old) {
    String name = VersionNames.original(old.getSecretName());
    return Lookups.named(state.secrets(), name)
        .map(secret -> old.toBuilder().setSecretId(secret.id()).build())
        .orElse(old);
  }
}
