package dev.swarm.core.network.route;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.KeptRoutes;
import dev.swarm.v1.ProxyData;
import dev.swarm.v1.RouteChange;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Records the changes of a service's routes, so that no task gets a request that its own labels
 * would deny. Outdated tasks keep the labels that they last followed, and new tasks start only when
 * their labels apply on every node.
 */
public final class RouteChanges {
  private RouteChanges() {}

  public static Stream<RouteChange> all(Snapshot state) {
    return state.table(StoredKinds.PROXY).stream()
        .map(ProxyObject::data)
        .filter(ProxyData::hasRouteChange)
        .map(ProxyData::getRouteChange)
        .sorted(Comparator.comparing(RouteChange::getServiceId));
  }

  public static boolean anyIn(Delta delta) {
    return delta.of(StoredKinds.PROXY).stream()
        .anyMatch(changed -> changed.latest().data().hasRouteChange());
  }

  private static RouteChange of(Snapshot state, ServiceId service) {
    return state
        .table(StoredKinds.PROXY)
        .find(ProxyObject.idOfRouteChange(service.value()))
        .map(stored -> stored.data().getRouteChange())
        .orElseGet(() -> RouteChange.newBuilder().setServiceId(service.value()).build());
  }

  /** Whether some node's proxy may still have the service's earlier routes. */
  public static boolean isPending(Snapshot state, ServiceId service) {
    return of(state, service).getPendingDomainsCount() > 0;
  }

  /** Whether the task must wait for the proxy. */
  public static boolean holdsBack(Snapshot state, Task task) {
    RouteChange change = of(state, task.serviceId());
    return change.getPendingDomainsCount() > 0
        && task.template().specVersion() > change.getAppliedSpecVersion();
  }

  /** Returns the route labels that an outdated task keeps. */
  public static Map<String, String> keptLabels(Snapshot state, TaskTemplate outdated) {
    return of(state, outdated.serviceId()).getKeptList().stream()
        .filter(kept -> kept.getVersion() == RouteVersions.of(outdated))
        .map(KeptRoutes::getLabelsMap)
        .findFirst()
        .orElseGet(() -> DomainRoute.labels(outdated.service()));
  }

  /** Returns what to store together with an update from {@code old} to {@code updated}. */
  public static Optional<Change> record(Snapshot state, Service old, Service updated) {
    if (DomainRoute.of(old.spec()).isEmpty()) {
      return Optional.empty();
    }
    RouteChange before = of(state, old.id());
    RouteChange.Builder change = before.toBuilder();
    if (!old.template().runsLike(updated.template())) {
      keepLabels(state, old, change);
    }
    if (isProxyEnabled(state) && !rules(old.spec()).equals(rules(updated.spec()))) {
      awaitProxy(old, updated, change);
    }
    return store(before, change.build());
  }

  public static boolean isProxyEnabled(Snapshot state) {
    return state
        .table(StoredKinds.PROXY)
        .find(ProxyObject.PLAN_ID)
        .filter(plan -> plan.data().getPlan().getEnabled())
        .isPresent();
  }

  /** A change of labels alone replaces no task, so a task's own labels can be stale. */
  private static void keepLabels(Snapshot state, Service old, RouteChange.Builder change) {
    Map<String, String> followed = DomainRoute.labels(old.spec().getAnnotations());
    SortedMap<Long, KeptRoutes> kept = new TreeMap<>();
    change.getKeptList().forEach(routes -> kept.put(routes.getVersion(), routes));
    RouteVersions.live(state, old).stream()
        .filter(old.template()::runsLike)
        .filter(template -> !keptLabels(state, template).equals(followed))
        .map(RouteVersions::of)
        .forEach(version ->
            kept.put(
                version,
                KeptRoutes.newBuilder().setVersion(version).putAllLabels(followed).build()));
    change.clearKept().addAllKept(kept.values());
  }

  /** Returns the settings that decide which requests reach a task, and on which port. */
  private static List<Object> rules(ServiceSpec spec) {
    SortedMap<String, String> options = RouteOption.labels(spec);
    options
        .keySet()
        .removeIf(key -> RouteOption.of(key).filter(RouteOption::concernsTasks).isEmpty());
    boolean hasPasswords =
        options.keySet().stream().anyMatch(key -> key.startsWith(RouteOption.BASIC_AUTH.label()));
    return List.of(
        DomainRoute.of(spec),
        options,
        hasPasswords ? TaskFiles.secrets(spec.getTask()) : List.of());
  }

  private static void awaitProxy(Service old, Service updated, RouteChange.Builder change) {
    if (change.getPendingDomainsCount() == 0) {
      change.setAppliedSpecVersion(old.specVersion());
    }
    SortedSet<String> domains = new TreeSet<>(change.getPendingDomainsList());
    Stream.of(old, updated)
        .flatMap(service -> DomainRoute.of(service.spec()).stream())
        .forEach(route -> domains.add(route.domain()));
    change.clearPendingDomains().addAllPendingDomains(domains);
  }

  /** Returns the change that replaces a record, or removes one that has become empty. */
  public static Optional<Change> store(RouteChange before, RouteChange after) {
    if (after.equals(before)) {
      return Optional.empty();
    }
    ProxyObject object =
        new ProxyObject(Meta.NONE, ProxyData.newBuilder().setRouteChange(after).build());
    return Optional.of(
        after.getPendingDomainsCount() == 0 && after.getKeptCount() == 0
            ? new Change.Remove(StoredKinds.PROXY, object.id())
            : new Change.Put<>(StoredKinds.PROXY, object));
  }
}
