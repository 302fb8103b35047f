package dev.swarm.core.operation.proxy;

import dev.swarm.core.Sha256;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.network.route.RouteVersions;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DomainRecord;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Derives the check of each domain that the proxy should serve. */
public final class DomainChecks {
  private static final int HOSTS_MAX = 2;

  private enum Tasks {
    NONE_RUNNING,
    SOME_OUTDATED,
    ALL_CURRENT
  }

  private record Probe(Service service, CaddyChecks.Port port) {}

  private final Snapshot state;
  private final ProxyDeployment proxy;
  private final DomainRollouts rollouts;
  private final List<String> hosts;
  private final Map<ServiceId, List<Task>> tasks = new HashMap<>();

  /** The domains whose checks each service's tasks affect. Filled by {@link #all}. */
  private final Map<ServiceId, Set<String>> domains = new HashMap<>();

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

  private DomainChecks(Snapshot later, DomainChecks earlier) {
    state = later;
    proxy = earlier.proxy;
    rollouts = earlier.rollouts;
    hosts = earlier.hosts;
  }

  /** Returns empty while no checks may run. */
  public static Optional<DomainChecks> of(Snapshot state, Instant now) {
    return state.holdsStill()
        ? Optional.empty()
        : Optional.of(new DomainChecks(state, new ProxyDeployment(state, now)));
  }

  /** Returns the checks by domain. */
  public static SortedMap<String, DomainCheck> due(Snapshot state, Instant now) {
    return of(state, now).map(DomainChecks::all).orElseGet(TreeMap::new);
  }

  /** Returns the checks by domain. */
  public SortedMap<String, DomainCheck> all() {
    SortedMap<String, DomainCheck> checks = new TreeMap<>();
    proxy
        .served()
        .forEach((name, backends) -> {
          checks.put(name, of(name, backends));
          for (Service service : services(backends).toList()) {
            domains.computeIfAbsent(service.id(), id -> new TreeSet<>()).add(name);
          }
        });
    return checks;
  }

  /**
   * Returns the checks that replace some of {@link #all} in a state in which only these services'
   * tasks have changed. Returns empty if the change may affect the routes too.
   */
  public Optional<SortedMap<String, DomainCheck>> afterTasksOf(
      Set<ServiceId> changed, Snapshot later) {
    if (!domains.keySet().containsAll(changed)) {
      return Optional.empty(); // a route that was left out may now have a free address
    }
    DomainChecks next = new DomainChecks(later, this);
    SortedMap<String, DomainCheck> checks = new TreeMap<>();
    for (ServiceId id : changed) {
      for (String name : domains.getOrDefault(id, Set.of())) {
        List<Backend> backends = proxy.served().getOrDefault(name, List.of());
        if (!services(backends).allMatch(service -> hasSameVersions(service, later))) {
          return Optional.empty();
        }
        checks.computeIfAbsent(name, key -> next.of(name, backends));
      }
    }
    return Optional.of(checks);
  }

  private static Stream<Service> services(List<Backend> backends) {
    return backends.stream()
        .flatMap(backend ->
            Stream.concat(
                Stream.of(backend.service()),
                backend.access().auths().stream().map(AuthService::service)));
  }

  private boolean hasSameVersions(Service service, Snapshot later) {
    return service.equals(later.services().get(service.id()))
        && RouteVersions.live(state, service).equals(RouteVersions.live(later, service));
  }

  private DomainCheck of(String name, List<Backend> backends) {
    DomainRecord domain = ProxyCatalog.domain(state, name);
    Optional<String> rolloutError = rollouts.error(domain);
    // The services may be down while the domain shows its maintenance page.
    List<Probe> probes =
        MaintenancePages.shown(state, backends).isPresent()
            ? List.of()
            : checked(backends).stream().flatMap(this::probes).toList();
    return new DomainCheck(
        name,
        domain.getFingerprint(),
        revision(domain, rolloutError.isEmpty(), probes),
        rolloutError,
        hosts,
        probes.stream().map(probe -> request(name, probe)).distinct().toList());
  }

  /**
   * Returns a digest of all that the result of a domain's check depends on. The leader repeats the
   * check when the digest changes. The digest is stored, so its inputs must keep their form.
   */
  private String revision(DomainRecord domain, boolean isRolledOut, List<Probe> probes) {
    String certificate = domain.getSecretId();
    List<String> backends = probes.stream().map(this::revision).toList();
    return Sha256.hex(certificate + isRolledOut + backends);
  }

  /** A service that is scaled to zero fails its domain only if no other serves a path of it. */
  private static List<Backend> checked(List<Backend> backends) {
    List<Backend> forwarded = backends.stream().filter(one -> one.redirect().isEmpty()).toList();
    List<Backend> started = forwarded.stream().filter(one -> !one.isStopped()).toList();
    return started.isEmpty() ? forwarded : started;
  }

  private Stream<Probe> probes(Backend backend) {
    return Stream.concat(
        Stream.of(
            new Probe(backend.service(), CaddyChecks.Port.of(backend, commonestTarget(backend)))),
        backend.access().auths().stream()
            .map(auth -> new Probe(auth.service(), CaddyChecks.Port.of(auth))));
  }

  /**
   * The check uses the virtual IP, which leads to all versions. An outdated version is preferred,
   * because a new task that keeps crashing also runs for moments.
   */
  private Target commonestTarget(Backend backend) {
    Targets targets = backend.targets();
    if (targets.isUniform()) {
      return targets.newest();
    }
    List<Target> running =
        running(backend.service()).stream()
            .flatMap(task -> targets.of(RouteVersions.of(task.template())).stream())
            .toList();
    return running.stream()
        .distinct()
        .max(
            Comparator.comparingInt((Target target) -> Collections.frequency(running, target))
                .thenComparing(target -> !target.equals(targets.newest())))
        .orElse(targets.newest());
  }

  /** A change of labels keeps the spec's version. */
  private String revision(Probe probe) {
    Service service = probe.service();
    return "%s %d %s %d %s"
        .formatted(
            service.id().value(),
            service.specVersion(),
            tasks(service),
            probe.port().number(),
            probe.port().protocol());
  }

  private DomainCheck.Request request(String domain, Probe probe) {
    return new DomainCheck.Request(
        CaddyChecks.request(domain, probe.port(), ProxyCatalog.plan(state).getAccount()),
        "the proxy gets no response from service %s on port %d%s"
            .formatted(
                probe.service().name(),
                probe.port().number(),
                tasks(probe.service()) == Tasks.NONE_RUNNING ? ": no task is running" : ""));
  }

  /** An old task's response says nothing about a new image. */
  private Tasks tasks(Service service) {
    List<Task> running = running(service);
    if (running.isEmpty()) {
      return Tasks.NONE_RUNNING;
    }
    return running.stream().allMatch(service.template()::isCurrent)
        ? Tasks.ALL_CURRENT
        : Tasks.SOME_OUTDATED;
  }

  private List<Task> running(Service service) {
    return tasks.computeIfAbsent(
        service.id(), id -> ProxyCatalog.tasks(state, service).filter(proxy::serves).toList());
  }

  /** Returns the services with a domain whose tasks a change concerns. */
  public static Stream<ServiceId> changedBackends(Snapshot now, Delta delta) {
    return delta.tasks().stream()
        .flatMap(changed -> now.services().find(changed.latest().serviceId()).stream())
        .filter(service -> service.spec().getAnnotations().containsLabels(DomainRoute.LABEL))
        .map(Service::id);
  }
}
