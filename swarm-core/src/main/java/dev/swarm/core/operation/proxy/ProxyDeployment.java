package dev.swarm.core.operation.proxy;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.Networks;
import dev.swarm.core.control.References;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.network.route.ProtectedRoutes;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.ProxyPlan;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Keeps the proxy's service, config and secrets in line with the domains. Other changes that an
 * operator makes to the service, such as constraints, stay.
 */
public final class ProxyDeployment {
  /** After this time, a task that has not been replaced is a problem. */
  static final Duration ROLLOUT_MAX = Duration.ofMinutes(2);

  private final Snapshot state;
  private final ProxyPlan plan;
  private final ProxyNetworks networks;
  private final Optional<Service> service;
  private final SortedMap<String, List<Backend>> served;
  private final OptionResources resources;
  private ByteString json = ByteString.EMPTY;

  ProxyDeployment(Snapshot state, Instant now) {
    this.state = state;
    plan = ProxyCatalog.plan(state);
    service = ProxyCatalog.service(state);
    served = plan.getEnabled() ? Backend.byDomain(state) : new TreeMap<>();
    served.keySet().removeIf(name -> !ProxyCatalog.hasCertificate(state, name));
    networks = new ProxyNetworks(state, now.minus(ROLLOUT_MAX));
    served.values().forEach(backends -> backends.removeIf(one -> obstacle(one).isPresent()));
    served.values().removeIf(List::isEmpty);
    resources = new OptionResources(state, served);
  }

  /** Returns why the proxy leaves out a backend. */
  Optional<String> obstacle(Backend backend) {
    return backend
        .optionError()
        .or(() ->
            backend.networks().flatMap(network -> networks.obstacle(network).stream()).findFirst());
  }

  SortedMap<String, List<Backend>> served() {
    return served;
  }

  boolean includes(String domain) {
    return served.containsKey(domain);
  }

  /** Takes the next step, and records a rejection as the proxy's error. */
  public static Decision<Snapshot> update() {
    return (draft, context) -> {
      ProxyPlan plan = ProxyCatalog.plan(draft);
      List<Change> changes = new ArrayList<>(DrainLimits.enforce(draft, context.now()));
      changes.addAll(ProtectedRoutes.record(draft));
      changes.addAll(MaintenancePages.expire(draft, context.now()));
      String error = "";
      try {
        ProxyDeployment proxy = new ProxyDeployment(draft, context.now());
        changes.addAll(proxy.retireOnPausedNodes());
        changes.addAll(new RouteRollouts(draft, proxy, context.now()).finish());
        changes.addAll(proxy.changes(context));
      } catch (RejectedException e) {
        error = e.rejection().message();
      }
      if (!error.equals(plan.getError())) {
        changes.add(ProxyCatalog.put(plan.toBuilder().setError(error)));
      }
      return Verdict.accept(changes, snapshot -> snapshot);
    };
  }

  List<Change> changes(Decision.Context context) throws RejectedException {
    if (state.holdsStill()) {
      return List.of();
    }
    if (!plan.getEnabled() && service.isPresent()) {
      return List.of(new Change.RemoveService(service.get().id()));
    }
    if (!plan.getEnabled() || isCurrent()) {
      return unused(context.now());
    }

    if (service.isPresent() && state.nodes().stream().anyMatch(Node::isOnBreak)) {
      // Until its daemon is back, a node sends its visitors to the old tasks.
      return List.of();
    }

    List<Change> changes = new ArrayList<>();
    Config config = config().orElse(null);
    if (config == null) {
      config = newConfig(context.ids().next());
      changes.add(new Change.PutConfig(config));
    }
    if (resources.needsNewSecret()) {
      changes.add(resources.createSecret(context));
    }
    Decision<?> write = createOrUpdate(resources.addTo(spec(config)));
    switch (write.decide(ProxyCatalog.after(state, changes), context)) {
      case Verdict.Accepted<?> accepted -> changes.addAll(accepted.changes());
      case Verdict.Rejected<?>(Rejection rejection) -> throw new RejectedException(rejection);
    }
    return changes;
  }

  private Config newConfig(String id) {
    ConfigSpec spec =
        ConfigSpec.newBuilder()
            .setAnnotations(ProxyCatalog.annotations(ProxyCatalog.SERVICE + "-" + id, ""))
            .setData(json())
            .build();
    return Config.of(spec).withId(id);
  }

  private Decision<?> createOrUpdate(ServiceSpec spec) {
    if (service.isEmpty()) {
      return ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build());
    }
    return ServiceControl.update(
        UpdateServiceRequest.newBuilder()
            .setServiceId(service.get().id().value())
            .setServiceVersion(ToWire.version(service.get().meta().version()))
            .setSpec(spec)
            .build());
  }

  ByteString json() {
    if (json.isEmpty()) {
      json = ByteString.copyFromUtf8(CaddyConfig.of(state, served));
    }
    return json;
  }

  private Optional<Config> config() {
    return service.stream()
        .flatMap(one -> TaskFiles.configs(one.spec().getTask()).stream())
        .flatMap(reference -> state.configs().find(reference.getConfigId()).stream())
        .filter(config -> config.data().equals(json()))
        .findFirst();
  }

  private boolean isCurrent() {
    return config()
        .filter(config -> !resources.needsNewSecret())
        .filter(config -> resources.addTo(spec(config)).equals(service.orElseThrow().spec()))
        .isPresent();
  }

  private ServiceSpec spec(Config config) {
    return ProxyServiceSpec.of(state, served, config);
  }

  /** A certificate outlives its services until it expires, so that a new deploy orders none. */
  private List<Change> unused(Instant now) {
    List<Change> changes = new ArrayList<>();
    Set<String> wanted = Backend.domains(state);
    Set<String> used = new HashSet<>();
    ProxyCatalog.domains(state)
        .forEach(domain -> {
          if (wanted.contains(domain.getName()) || CertificateOrders.isWorthKeeping(domain, now)) {
            used.add(domain.getSecretId());
            if (!includes(domain.getName())
                && (domain.getVerified() || !domain.getHandshakeError().isEmpty())) {
              // The result says nothing about the services that the domain returns with.
              changes.add(
                  ProxyCatalog.put(domain.toBuilder().clearVerified().clearHandshakeError()));
            }
          } else {
            changes.add(new Change.Remove(StoredKinds.PROXY, domain.getName()));
          }
        });
    Stream.concat(
            service.map(Service::template).stream(),
            ProxyCatalog.tasks(state)
                .filter(task -> !task.state().isTerminal() && !StoppingTasks.isDraining(task))
                .map(Task::template))
        .map(TaskTemplate::spec)
        .distinct()
        .forEach(spec -> {
          TaskFiles.secrets(spec).forEach(reference -> used.add(reference.getSecretId()));
          TaskFiles.configs(spec).forEach(reference -> used.add(reference.getConfigId()));
        });
    unused(state.secrets().stream(), used, References::usesSecret)
        .map(Change.RemoveSecret::new)
        .forEach(changes::add);
    unused(state.configs().stream(), used, References::usesConfig)
        .map(Change.RemoveConfig::new)
        .forEach(changes::add);
    return changes;
  }

  private Stream<String> unused(
      Stream<? extends Payload<?>> all, Set<String> used, BiPredicate<ServiceSpec, String> uses) {
    return all.filter(one -> ProxyCatalog.isManaged(one.annotations()))
        .map(Payload::id)
        .filter(id ->
            !used.contains(id)
                && state.services().stream().noneMatch(other -> uses.test(other.spec(), id)))
        .sorted();
  }

  /** Whether some task can answer the CA's challenge. */
  boolean isRunning() {
    return ProxyCatalog.tasks(state).anyMatch(this::serves);
  }

  boolean serves(Task task) {
    return task.isRunnable()
        && task.state() == TaskState.RUNNING
        && state.nodes().find(task.node()).filter(Node::isReady).isPresent();
  }

  private Stream<Task> outdated() {
    return ProxyCatalog.tasks(state)
        .filter(task -> serves(task) && !service.orElseThrow().template().isCurrent(task));
  }

  /**
   * A paused node gets no new task, and its old one would serve a share of all nodes' visitors. The
   * routing mesh covers the node once another has a current task.
   */
  private List<Change> retireOnPausedNodes() {
    if (state.holdsStill()
        || outdated().count() == ProxyCatalog.tasks(state).filter(this::serves).count()) {
      return List.of();
    }
    return outdated()
        .filter(task -> task.template().policy().fixedPorts().isEmpty())
        .filter(task ->
            state.nodes().find(task.node()).orElseThrow().spec().getAvailability()
                == NodeSpec.Availability.PAUSE)
        .<Change>map(task ->
            Change.AdvanceTask.desire(task.id(), TaskState.SHUTDOWN, task.attempt().cause()))
        .toList();
  }

  private boolean isOverdue(Instant now) {
    return service
        .filter(one -> one.meta().updatedAt().plus(ROLLOUT_MAX).isBefore(now))
        .isPresent();
  }

  /** Whether a client may still reach a task without the latest routes, or none. */
  boolean isUpdating(Instant now) {
    return plan.getEnabled()
        && plan.getError().isEmpty()
        && (!isCurrent() || !isRunning() || (outdated().findAny().isPresent() && !isOverdue(now)));
  }

  /** Returns when {@link #update} can finish a change of routes without any other event. */
  public static Instant routesApplyAt(Snapshot state, Instant now) {
    return RouteRollouts.nextCheck(state, now);
  }

  /** Returns the nodes that keep serving old certificates or routes. */
  public static List<NodeId> outdatedNodes(Snapshot state, Instant now) {
    ProxyDeployment proxy = new ProxyDeployment(state, now);
    return proxy.isOverdue(now) ? proxy.outdated().map(Task::node).distinct().toList() : List.of();
  }

  /** Whether the proxy is about to leave the network, whose removal should wait for that. */
  public static boolean isLeaving(Snapshot state, String networkIdOrName) {
    Service proxy = ProxyCatalog.service(state).orElse(null);
    String id = Networks.find(networkIdOrName, state).map(Network::id).orElse("");
    return proxy != null
        && Stream.concat(
                Stream.of(proxy.template()),
                ProxyCatalog.tasks(state).filter(Task::isRunnable).map(Task::template))
            .flatMap(template -> template.spec().getNetworksList().stream())
            .anyMatch(attachment -> attachment.getTarget().equals(id))
        && Backend.byDomain(state).values().stream()
            .flatMap(List::stream)
            .flatMap(Backend::networks)
            .noneMatch(network -> network.id().equals(id));
  }

  /** Whether a change can affect the proxy's configuration, or what its tasks serve. */
  public static boolean dependsOn(Snapshot now, Delta delta) {
    ServiceId proxy = ProxyCatalog.service(now).map(Service::id).orElse(ServiceId.NONE);
    return !delta.of(StoredKinds.PROXY).isEmpty()
        || !delta.of(StoredKinds.SECRETS).isEmpty()
        || !delta.clusters().isEmpty()
        // A forward-auth label can name any service.
        || delta.services().stream().anyMatch(ProxyDeployment::changesEndpoint)
        || delta.services().stream()
            .flatMap(changed -> Stream.concat(changed.before().stream(), changed.after().stream()))
            .map(service -> service.spec().getAnnotations())
            .anyMatch(service ->
                service.containsLabels(DomainRoute.LABEL) || ProxyCatalog.isManaged(service))
        || delta.tasks().stream().anyMatch(changed -> changed.latest().serviceId().equals(proxy))
        || delta.tasks().stream().anyMatch(changed -> DrainLimits.awaitsAddress(changed.latest()))
        || delta.nodes().stream().anyMatch(Delta::concernsTasks);
  }

  private static boolean changesEndpoint(Delta.Changed<Service> changed) {
    return !changed.before().map(Service::endpoint).equals(changed.after().map(Service::endpoint));
  }
}
