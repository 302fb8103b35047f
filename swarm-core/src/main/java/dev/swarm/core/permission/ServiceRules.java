package dev.swarm.core.permission;
import dev.swarm.core.spec.Schedule;

import dev.swarm.core.control.Networks;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.spec.PlacementRules;
import dev.swarm.core.spec.StackLabel;
import dev.swarm.core.store.Table;
import dev.swarm.core.user.UserAccessControl;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Judges a deployer's service: its spec, and everything that the spec refers to. */
record ServiceRules(Scope scope) {
  private static final int PORT_MIN = 1024;

  /** The Engine API, the managers, bootstrap, VXLAN and gossip. */
  private static final Set<Integer> SWARM_PORTS = Set.of(2375, 2376, 2377, 2378, 4789, 7946);

  /** Checks the creation or update of a service. */
  void requirePut(Optional<ServiceSpec> before, ServiceSpec after) throws RejectedException {
    scope.requireOwn("service", before.map(ServiceSpec::getAnnotations), after.getAnnotations());
    if (before.filter(old -> unscaled(old).equals(unscaled(after))).isPresent()) {
      return;
    }
    Optional<String> setting =
        forbidden(after)
            .or(() -> ports(before, after))
            .or(() -> placementRules(before, after))
            .or(() -> before.flatMap(old -> RegistryCredentials.misuse(old, after)));
    if (setting.isPresent()) {
      throw scope.denial(
          "set %s in service %s".formatted(setting.get(), after.getAnnotations().getName()));
    }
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
    scope.requireOwn("service", spec.getAnnotations());
    Optional<String> setting = first(VolumeRules.volumes(spec).toList(), SpecRules::volumeDriver);
    if (setting.isPresent()) {
      throw scope.denial(
          "change or remove service %s, which has %s"
              .formatted(spec.getAnnotations().getName(), setting.get()));
    }
  }

  /** Describes the first setting that gives a task more access than a deployer may give it. */
  Optional<String> forbidden(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    return SpecRules.of(spec)
        .or(
            () ->
                first(
                    container.getSecretsList(),
                    it ->
                        data(
                            "secrets",
                            scope.state().secrets(),
                            it.getSecretId(),
                            it.getSecretName(),
                            spec)))
        .or(
            () ->
                first(
                    container.getConfigsList(),
                    it ->
                        data(
                            "configs",
                            scope.state().configs(),
                            it.getConfigId(),
                            it.getConfigName(),
                            spec)))
        .or(() -> first(spec.getTask().getNetworksList(), it -> network(it, spec)))
        .or(() -> new VolumeRules(scope).of(spec));
  }

  /** A version that is not stored is being created, or was removed after an old task used it. */
  private Optional<String> data(
      String field,
      Table<String, ? extends Payload<?>> all,
      String id,
      String name,
      ServiceSpec spec) {
    List<Annotations> stored =
        all.find(id)
            .map(it -> List.of(it.annotations()))
            .orElseGet(() -> Scope.versions(all, name));
    boolean own =
        stored.isEmpty()
            ? scope.nameProblem(StackLabel.of(spec.getAnnotations()), name, false).isEmpty()
            : stored.stream().allMatch(scope::owns);
    return own
        ? Optional.empty()
        : Optional.of("task.container.%s (%s is not in the user's stacks)".formatted(field, name));
  }

  private Optional<String> network(NetworkAttachmentConfig attachment, ServiceSpec spec) {
    Optional<Network> found = Networks.find(attachment.getTarget(), scope.state());
    String name = found.map(Network::name).orElse(attachment.getTarget());
    if (found.isEmpty() || found.get().isPredefined()) {
      return Optional.of("task.networks (" + name + ")");
    }
    if (found.get().spansNodes() && scope.owns(found.get().object().getSpec().getAnnotations())) {
      return Optional.empty();
    }
    if (!scope.user().networks().contains(name)) {
      return Optional.of("task.networks (%s is not granted to the user)".formatted(name));
    }
    String hostname = spec.getTask().getContainer().getHostname();
    String problem = "%s (%s could be another service's name on the shared network " + name + ")";
    return attachment.getAliasesList().stream()
        .filter(alias -> !isOwnDnsName(alias, spec))
        .findFirst()
        .map(alias -> problem.formatted("task.networks.aliases", alias))
        .or(
            () ->
                hostname.isEmpty() || isOwnDnsName(hostname, spec)
                    ? Optional.empty()
                    : Optional.of(problem.formatted("task.container.hostname", hostname)));
  }

  /** A deploy gives each service its name without the stack's prefix as an alias. */
  private boolean isOwnDnsName(String name, ServiceSpec spec) {
    String stack = StackLabel.of(spec.getAnnotations());
    return name.matches("[\\w-]+")
        && (spec.getAnnotations().getName().equals(stack + "_" + name)
            || scope.nameProblem(stack, name, false).isEmpty())
        && foreignServices().noneMatch(other -> other.getName().equalsIgnoreCase(name));
  }

  private Stream<Annotations> foreignServices() {
    return scope.state().services().stream()
        .map(Service::spec)
        .map(ServiceSpec::getAnnotations)
        .filter(other -> !scope.owns(other));
  }

  /**
   * A published port takes the traffic of the node's own program on that port, such as SSH. A
   * service keeps the ports that an administrator gave it.
   */
  private Optional<String> ports(Optional<ServiceSpec> before, ServiceSpec spec) {
    List<PortConfig> kept = before.map(old -> old.getEndpoint().getPortsList()).orElse(List.of());
    int users = UserAccessControl.get(scope.state()).getPort();
    int vxlan = scope.state().cluster().map(it -> it.object().getVXLANUDPPort()).orElse(0);
    return spec.getEndpoint().getPortsList().stream()
        .filter(port -> !kept.contains(port))
        .map(PortConfig::getPublishedPort)
        .filter(
            port ->
                port != 0
                    && (port < PORT_MIN
                        || SWARM_PORTS.contains(port)
                        || port == vxlan
                        || port == users))
        .findFirst()
        .map(port -> "endpoint.ports.published_port (" + port + " is reserved)");
  }

  /** These rules also constrain and move the services that they name. */
  private Optional<String> placementRules(Optional<ServiceSpec> before, ServiceSpec spec) {
    PlacementRules rules = PlacementRules.of(spec.getAnnotations());
    if (rules.isEmpty()
        || before
            .filter(old -> PlacementRules.of(old.getAnnotations()).equals(rules))
            .isPresent()) {
      return Optional.empty();
    }
    String prefix = rules.stack() + "_";
    List<String> with =
        rules.with().stream()
            .map(
                entry -> rules.resolve(entry, name -> scope.state().serviceNamed(name).isPresent()))
            .toList();
    return Stream.concat(
            rules.conflicts().stream()
                .filter(glob -> glob.matches(".*[*?].*") && !glob.startsWith(prefix)),
            foreignServices()
                .filter(it -> rules.patternMatching(it).isPresent() || with.contains(it.getName()))
                .map(Annotations::getName))
        .findFirst()
        .map(
            name ->
                "annotations.labels (%s or %s names %s, outside the user's stacks)"
                    .formatted(PlacementRules.CONFLICTS_LABEL, PlacementRules.WITH_LABEL, name));
  }

  private static <T> Optional<String> first(List<T> all, Function<T, Optional<String>> problem) {
    return all.stream().flatMap(each -> problem.apply(each).stream()).findFirst();
  }
}
