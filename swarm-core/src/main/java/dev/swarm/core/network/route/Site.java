package dev.swarm.core.network.route;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.VersionNames;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** A service's spec with its routes. */
public record Site(ServiceSpec spec, SiteRoutes routes) {
  public static Site of(Snapshot state, ServiceSpec spec) {
    return new Site(spec, SiteRoutes.of(state, spec));
  }

  /** Returns the services that have routes, the oldest first. */
  public static List<Site> all(Snapshot state) {
    return matching(state, spec -> true);
  }

  /** Like {@link #all}, but reads only the options of the services that {@code filter} selects. */
  public static List<Site> matching(Snapshot state, Predicate<ServiceSpec> filter) {
    return state.services().stream()
        .filter(service -> service.spec().getAnnotations().containsLabels(DomainRoute.LABEL))
        .filter(service -> filter.test(service.spec()))
        .sorted(
            Comparator.comparingLong((Service service) -> service.meta().createdAtMillis())
                .thenComparing(Service::name))
        .map(service -> of(state, service.spec()))
        .toList();
  }

  /** Whether both services run one application, and so have the same pages. */
  boolean runsLike(Site other) {
    return program().equals(other.program());
  }

  /** Leaves out the image's version, which a deploy changes for one service after the other. */
  private List<Object> program() {
    ContainerSpec container = spec.getTask().getContainer();
    return List.of(
        ImageReference.parse(container.getImage()).familiar().name(),
        container.getCommandList(),
        container.getArgsList(),
        Set.copyOf(container.getEnvList()),
        Set.copyOf(container.getMountsList()),
        container.getConfigsList().stream()
            .map(config -> VersionNames.original(config.getConfigName()))
            .toList());
  }

  public String name() {
    return spec.getAnnotations().getName();
  }
}
