package dev.swarm.core.proxy;

import dev.swarm.core.Sha256;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.spec.DomainRoute;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DomainRecord;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Derives the check of each domain that the proxy should serve. */
public final class DomainChecks {
  private static final int HOSTS_MAX = 2;

  private enum Tasks {
    NONE_RUNNING,
    SOME_OUTDATED,
    ALL_CURRENT
  }

  private final Snapshot state;
  private final ProxyDeployment proxy;
  private final DomainRollouts rollouts;
  private final List<String> hosts;
  private final Map<ServiceId, Tasks> tasks = new HashMap<>();

  DomainChecks(Snapshot state, ProxyDeployment proxy) {
    this.state = state;
    this.proxy = proxy;
    rollouts = new DomainRollouts(state, proxy);
    hosts =
        ProxyCatalog.tasks(state)
            .filter(proxy::serves)
            .flatMap(task -> state.nodes().find(task.node()).stream())
            .map(Node::address)
            .distinct()
            .limit(HOSTS_MAX)
            .toList();
  }

  /** Returns the checks by domain. */
  public static SortedMap<String, DomainCheck> due(Snapshot state, Instant now) {
    return state.holdsStill()
        ? new TreeMap<>()
        : new DomainChecks(state, new ProxyDeployment(state, now)).all();
  }

  SortedMap<String, DomainCheck> all() {
    SortedMap<String, DomainCheck> checks = new TreeMap<>();
    proxy.served().forEach((name, backends) -> checks.put(name, of(name, backends)));
    return checks;
  }

  private DomainCheck of(String name, List<Backend> backends) {
    DomainRecord domain = ProxyCatalog.domain(state, name);
    Optional<String> rolloutError = rollouts.error(domain);
    List<Backend> forwarded =
        backends.stream().filter(backend -> backend.options().redirect().isEmpty()).toList();
    return new DomainCheck(
        name,
        domain.getFingerprint(),
        Sha256.hex(
            domain.getSecretId()
                + rolloutError.isEmpty()
                + forwarded.stream().map(this::revision).toList()),
        rolloutError,
        hosts,
        forwarded.stream().map(this::request).distinct().toList());
  }

  /** A change of labels keeps the spec's version. */
  private String revision(Backend backend) {
    Service service = backend.service();
    return "%s %d %s %d %s"
        .formatted(
            service.id().value(),
            service.specVersion(),
            tasks(service),
            backend.route().port(),
            backend.protocol());
  }

  private DomainCheck.Request request(Backend backend) {
    return new DomainCheck.Request(
        CaddyChecks.request(backend, ProxyCatalog.plan(state).getAccount()),
        "the proxy gets no response from service %s on port %d%s"
            .formatted(
                backend.service().name(),
                backend.route().port(),
                tasks(backend.service()) == Tasks.NONE_RUNNING ? ": no task is running" : ""));
  }

  /** An old task's response says nothing about a new image. */
  private Tasks tasks(Service service) {
    return tasks.computeIfAbsent(
        service.id(),
        id -> {
          List<Task> running = ProxyCatalog.tasks(state, service).filter(proxy::serves).toList();
          if (running.isEmpty()) {
            return Tasks.NONE_RUNNING;
          }
          return running.stream().allMatch(service.template()::isCurrent)
              ? Tasks.ALL_CURRENT
              : Tasks.SOME_OUTDATED;
        });
  }

  /** Whether a change concerns a backend's tasks. */
  public static boolean dependsOn(Snapshot now, Delta delta) {
    return delta.tasks().stream()
        .flatMap(changed -> now.services().find(changed.latest().serviceId()).stream())
        .anyMatch(service -> service.spec().getAnnotations().containsLabels(DomainRoute.LABEL));
  }
}
