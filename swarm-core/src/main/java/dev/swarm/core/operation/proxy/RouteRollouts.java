package dev.swarm.core.operation.proxy;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.network.route.RouteChanges;
import dev.swarm.core.network.route.RouteVersions;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.RouteChange;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finishes the {@link RouteChanges} that apply on every node, and forgets the tasks that ended. */
final class RouteRollouts {
  /**
   * How long a proxy task accepts requests after it is told to stop: 2 s until it has left the
   * routing mesh, and the delay of {@link CaddyShutdown}.
   */
  private static final Duration STOPPING = Duration.ofSeconds(5);

  private final Snapshot state;
  private final ProxyDeployment proxy;
  private final Instant now;

  RouteRollouts(Snapshot state, ProxyDeployment proxy, Instant now) {
    this.state = state;
    this.proxy = proxy;
    this.now = now;
  }

  /** Returns when a pending change can finish without any other event. */
  static Instant nextCheck(Snapshot state, Instant now) {
    return RouteChanges.all(state).anyMatch(change -> change.getPendingDomainsCount() > 0)
        ? accepting(state, now)
            .map(RouteRollouts::acceptsUntil)
            .min(Comparator.naturalOrder())
            .orElse(Instant.MAX)
        : Instant.MAX;
  }

  private static Stream<Task> accepting(Snapshot state, Instant now) {
    return ProxyCatalog.tasks(state)
        .filter(task -> !task.state().isTerminal() && !task.isDead())
        .filter(task -> task.isDispatched() && !state.down().contains(task.node()))
        .filter(task -> acceptsUntil(task).isAfter(now));
  }

  private static Instant acceptsUntil(Task task) {
    return task.isRunnable() ? Instant.MAX : task.meta().updatedAt().plus(STOPPING);
  }

  List<Change> finish() {
    List<RouteChange> changes = RouteChanges.all(state).toList();
    if (changes.isEmpty() || state.holdsStill()) {
      return List.of();
    }
    DomainRollouts rollouts = new DomainRollouts(state, proxy);
    return changes.stream()
        .flatMap(change -> RouteChanges.store(change, remainder(change, rollouts)).stream())
        .toList();
  }

  private RouteChange remainder(RouteChange change, DomainRollouts rollouts) {
    RouteChange.Builder rest = change.toBuilder().clearKept();
    Optional<Service> service = state.services().find(new ServiceId(change.getServiceId()));
    List<Long> versions =
        service.stream()
            .flatMap(found -> RouteVersions.live(state, found).stream())
            .map(RouteVersions::of)
            .toList();
    change.getKeptList().stream()
        .filter(kept -> versions.contains(kept.getVersion()))
        .forEach(rest::addKept);
    if (service.isEmpty()
        || proxySpecs()
            .allMatch(spec -> rollouts.hasRoutes(state, spec, change.getPendingDomainsList()))) {
      rest.clearPendingDomains().clearAppliedSpecVersion();
    }
    return rest.build();
  }

  /** Returns the domains whose earlier routes a proxy task may still apply to a new request. */
  Set<String> pendingDomains(Set<String> domains) {
    DomainRollouts rollouts = new DomainRollouts(state, proxy);
    Set<String> pending = new HashSet<>();
    proxySpecs().forEach(spec -> pending.addAll(rollouts.withOtherRoutes(state, spec, domains)));
    return pending;
  }

  /** Returns the specs of the proxy tasks that can get a request now or later. */
  private Stream<TaskSpec> proxySpecs() {
    return Stream.concat(
            ProxyCatalog.service(state).map(Service::template).stream(),
            accepting(state, now).map(Task::template))
        .map(TaskTemplate::spec)
        .distinct();
  }
}
