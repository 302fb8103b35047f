package dev.swarm.core.auth.permission;

import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.user.UserAccessControl;
import dev.swarm.core.base.text.Glob;
import dev.swarm.core.control.Networks;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.VersionNames;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.VolumeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Judges a deployer's service: its spec, and everything that the spec refers to. */
record ServiceRules(Scope scope) {
  private static final String FOREIGN = "it is not in the user's stacks";
  private static final int PORT_MIN = 1024;

  /** The Engine API, the managers, bootstrap, VXLAN and gossip. */
  private static final Set<Integer> SWARM_PORTS = Set.of(2375, 2376, 2377, 2378, 4789, 7946);

  /** Checks the creation or update of a service. */
  void requirePut(Optional<ServiceSpec> before, ServiceSpec after) throws RejectedException {
    scope.requireOwn(
        Scope.SERVICE, before.map(ServiceSpec::getAnnotations), after.getAnnotations());
    if (before.filter(old -> unscaled(old).equals(unscaled(after))).isPresent()) {
      return;
    }
    scope.requireGranted(
        "set",
        SpecRules.all(
            restricted(after),
            ports(before, after),
            domains(before, after),
            placementRules(before, after),
            before.stream().flatMap(old -> RegistryCredentials.misuse(old, after))),
        "service " + after.getAnnotations().getName());
    new SidecarRules(scope).requireShared("share namespaces, because of", after.getAnnotations());
    if (before.isPresent()) {
      requireRemovable(before.get());
    }
  }

  /** Scaling, restarting or resuming runs only what an administrator has already allowed. */
  private static ServiceSpec unscaled(ServiceSpec spec) {
    ServiceSpec.Builder rest = spec.toBuilder();
    rest.getTaskBuilder().clearForceUpdate();
    rest.getAnnotationsBuilder().removeLabels(Schedule.SUSPENDED_LABEL);
    if (rest.hasReplicated()) {
      rest.getReplicatedBuilder().clearReplicas();
    }
    return rest.build();
  }

  /** A volume outlives its service, whose spec is the only record of the volume's options. */
  void requireRemovable(ServiceSpec spec) throws RejectedException {
    scope.requireOwn(Scope.SERVICE, spec.getAnnotations());
    scope.requireGranted(
        "change or remove",
        VolumeRules.volumes(spec).flatMap(SpecRules::volumeDriver),
        "service " + spec.getAnnotations().getName());
  }

  /** Returns the settings that give a task access beyond the user's stacks. */
  Stream<Setting> restricted(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    return SpecRules.all(
        SpecRules.of(spec),
        Stream.of(LifecycleHooks.values())
            .filter(phase -> phase.in(container).stream().anyMatch(LifecycleHook::privileged))
            .map(phase -> Setting.of("privileged", phase.key() + ".privileged", "true")),
        container.getSecretsList().stream()
            .flatMap(it ->
                data(Grant.SECRET, scope.state().secrets(), it.getSecretId(), it.getSecretName())),
        container.getSecretsList().stream()
            .flatMap(it -> scope.state().secrets().find(it.getSecretId()).stream())
            .filter(secret -> !scope.user().granted(Grant.SECRET).contains(secret.originalName()))
            .flatMap(SpecRules::secretDriver),
        container.getConfigsList().stream()
            .flatMap(it ->
                data(Grant.CONFIG, scope.state().configs(), it.getConfigId(), it.getConfigName())),
        spec.getTask().getNetworksList().stream().flatMap(it -> network(it, spec)),
        new VolumeRules(scope).of(spec));
  }

  /** Returns the secrets of a cluster volume that are not the user's. */
  Stream<Setting> secretsOf(VolumeSpec spec) {
    return spec.getSecretsList().stream()
        .flatMap(it -> data(Grant.SECRET, scope.state().secrets(), "", it.getSecret()))
        .map(it -> Setting.ofObject(Grant.SECRET, "secrets", it.value(), it.reason()));
  }

  /** A version that is not stored is being created, or was removed after an old task used it. */
  private Stream<Setting> data(
      Grant kind, Table<String, ? extends Payload<?>> all, String id, String name) {
    List<Annotations> stored =
        all.find(id)
            .map(it -> List.of(it.annotations()))
            .orElseGet(() -> Scope.versions(all, name));
    Stream<String> foreign =
        stored.isEmpty()
            ? Stream.of(name).filter(it -> !isOwnName(it))
            : stored.stream()
                .filter(it -> !scope.ownership().ownsObject(it))
                .map(Annotations::getName);
    return foreign.map(it ->
        Setting.ofObject(
            kind, "task.container." + kind.noun() + "s", VersionNames.original(it), FOREIGN));
  }

  private boolean isOwnName(String name) {
    return scope.ownership().nameProblem(name, Optional.empty()).isEmpty();
  }

  private Stream<Setting> network(NetworkAttachmentConfig attachment, ServiceSpec spec) {
    Optional<Network> found = Networks.find(attachment.getTarget(), scope.state());
    String name = found.map(Network::name).orElse(attachment.getTarget());
    if (found.isEmpty() || found.get().isPredefined()) {
      return Stream.of(Setting.neverGranted("networks", "task.networks", name, ""));
    }
    if (found.get().spansNodes()
        && scope.ownership().ownsObject(found.get().object().getSpec().getAnnotations())) {
      return Stream.empty();
    }
    String problem = "it could be another service's name on the shared network " + name;
    return SpecRules.all(
        Stream.of(Setting.ofObject(Grant.NETWORK, "task.networks", name, FOREIGN)),
        FixedAddress.of(attachment).stream()
            .map(fixed ->
                Setting.neverGranted(
                    "networks.ipv4_address",
                    "task.networks.driver_attachment_opts",
                    fixed.address(),
                    "it could be another service's address on the shared network " + name)),
        attachment.getAliasesList().stream()
            .filter(alias -> !isOwnDnsName(alias, spec))
            .map(alias ->
                Setting.neverGranted("networks.aliases", "task.networks.aliases", alias, problem)),
        Stream.of(spec.getTask().getContainer().getHostname())
            .filter(host -> !host.isEmpty() && !isOwnDnsName(host, spec))
            .map(host ->
                Setting.neverGranted("hostname", "task.container.hostname", host, problem)));
  }

  /**
   * A deploy gives each service its name without the stack's prefix as an alias. For other stacks,
   * DNS prefers any other holder of that name. A name with a dot stays forbidden, because it could
   * be a host on the Internet.
   */
  private boolean isOwnDnsName(String name, ServiceSpec spec) {
    String stack = StackLabel.of(spec.getAnnotations());
    return name.matches("[\\w-]+")
        && (ServiceNames.matches(spec.getAnnotations().getName(), stack, name)
            || name.startsWith(ServiceNames.prefixed(stack, "")))
        && scope.ownership().reservation(name, Optional.empty()).isEmpty();
  }

  /**
   * A published port takes the traffic of the node's own program on that port, such as SSH. A
   * service keeps the ports that an administrator gave it.
   */
  private Stream<Setting> ports(Optional<ServiceSpec> before, ServiceSpec spec) {
    List<PortConfig> kept = before.map(old -> old.getEndpoint().getPortsList()).orElse(List.of());
    int users = UserAccessControl.get(scope.state()).getPort();
    int vxlan = scope.state().cluster().map(it -> it.object().getVXLANUDPPort()).orElse(0);
    return spec.getEndpoint().getPortsList().stream()
        .filter(port -> !kept.contains(port))
        .map(PortConfig::getPublishedPort)
        .filter(port ->
            port != 0
                && (port < PORT_MIN
                    || SWARM_PORTS.contains(port)
                    || port == vxlan
                    || port == users))
        .map(port -> Setting.of("ports", "endpoint.ports.published_port", port.toString()));
  }

  /** A service keeps the domains that an administrator gave it. */
  private Stream<Setting> domains(Optional<ServiceSpec> before, ServiceSpec spec) {
    List<String> kept =
        before.stream()
            .flatMap(old -> DomainRoute.of(old).stream())
            .map(DomainRoute::domain)
            .toList();
    return DomainRoute.of(spec).stream()
        .map(DomainRoute::domain)
        .filter(domain -> !kept.contains(domain))
        .map(this::domain);
  }

  /** A grant for all domains does not cover names that a wildcard shares with another stack. */
  private Setting domain(String name) {
    boolean overlaps =
        scope.state().services().stream()
            .map(Service::spec)
            .filter(other -> !scope.ownership().ownsService(other.getAnnotations()))
            .flatMap(other -> DomainRoute.of(other).stream())
            .anyMatch(route -> DomainWildcards.overlap(name, route.domain()));
    String grant = "domains=" + name;
    return overlaps && !scope.user().granted(Grant.SETTING).contains(grant)
        ? Setting.neverGranted(
            "domains",
            DomainRoute.LABEL,
            name,
            "it shares names with another stack's route; an administrator can grant it with \"swarm user update %s --setting-add '%s'\""
                .formatted(scope.user().name(), grant))
        : Setting.of("domains", DomainRoute.LABEL, name);
  }

  /** These rules also constrain and move the services that they name. */
  private Stream<Setting> placementRules(Optional<ServiceSpec> before, ServiceSpec spec) {
    PlacementRules rules = PlacementRules.of(spec.getAnnotations());
    if (rules.isEmpty()
        || before
            .filter(old -> PlacementRules.of(old.getAnnotations()).equals(rules))
            .isPresent()) {
      return Stream.empty();
    }
    String problem =
        "it could match a service outside the user's stacks; use a full name of stack "
            + rules.stack();
    return Stream.concat(
        rules.conflicts().stream()
            .filter(glob -> reachesOutside(glob, rules.stack()))
            .map(glob ->
                Setting.neverGranted(
                    "deploy.labels", PlacementRules.CONFLICTS_LABEL, glob, problem)),
        rules.with().stream()
            .map(
                entry -> rules.resolve(entry, name -> scope.state().serviceNamed(name).isPresent()))
            .filter(name -> reachesOutside(name, rules.stack()))
            .map(name ->
                Setting.neverGranted("deploy.labels", PlacementRules.WITH_LABEL, name, problem)));
  }

  /** A short name also matches an administrator's service that has it as its full name. */
  private boolean reachesOutside(String glob, String stack) {
    Optional<String> prefix =
        Optional.of(glob.replaceFirst("[*?].*", "")).filter(start -> !start.equals(glob));
    return (prefix.isPresent() && !glob.startsWith(stack + "_"))
        || scope.ownership().reservation(glob, prefix).isPresent()
        || scope.state().services().stream()
            .anyMatch(other ->
                Glob.matches(glob, other.name())
                    && !scope.ownership().ownsService(other.spec().getAnnotations()));
  }
}
