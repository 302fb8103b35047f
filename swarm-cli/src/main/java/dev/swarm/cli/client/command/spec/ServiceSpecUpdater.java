package dev.swarm.cli.client.command.spec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.json.TaskRuntimeMapping;
import dev.swarm.compose.file.EnvVariableReader;
import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.ContainerSyntax;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.MoveVolumes;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.PortSyntax;
import dev.swarm.v1.ProcessSpec;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.GenericResource;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Applies the flags of {@code service update} to an existing service spec. */
public final class ServiceSpecUpdater {
  private final ParsedFlags flags;
  private final EnvVariableReader environment;
  private final ObjectIdResolver resolver;

  private ServiceSpecUpdater(
      ParsedFlags flags, Map<String, String> environment, ObjectIdResolver resolver) {
    this.flags = flags;
    this.environment = new EnvVariableReader(environment);
    this.resolver = resolver;
  }

  /**
   * Applies the {@code service update} flags to {@code spec} in place.
   *
   * @param environment the client's environment variables
   * @throws UsageError for flags that do not apply to this service
   */
  public static void apply(
      ParsedFlags flags,
      ServiceSpec.Builder spec,
      Map<String, String> environment,
      ObjectIdResolver resolver)
      throws IOException {
    new ServiceSpecUpdater(flags, environment, resolver).apply(spec);
  }

  /** Sets the replicas of a service or the completions of a job. Returns false if it is global. */
  public static boolean scale(ServiceSpec.Builder spec, long replicas) {
    if (spec.hasReplicated()) {
      spec.getReplicatedBuilder().setReplicas(replicas);
    } else if (spec.hasReplicatedJob()) {
      spec.getReplicatedJobBuilder().setTotalCompletions(replicas);
    }
    return spec.hasReplicated() || spec.hasReplicatedJob();
  }

  private void apply(ServiceSpec.Builder spec) throws IOException {
    String onDisconnect = spec.getAnnotations().getLabelsMap().get(OnDisconnect.LABEL);
    new ServicePolicyFlagApplier(flags).apply(spec);
    MaintenanceFlags.keepNever(flags, spec);
    TaskSpec.Builder task = spec.getTaskBuilder();
    // A task keeps the labels that it was created with, so this label's change needs new tasks.
    if (flags.on("force")
        || !Objects.equals(
            onDisconnect, spec.getAnnotations().getLabelsMap().get(OnDisconnect.LABEL))) {
      task.setForceUpdate(task.getForceUpdate() + 1);
    }
    if (task.hasGeneric()) {
      process(task);
    } else {
      container(task.getContainerBuilder());
    }
    genericResources(task);
    constraints(task);
    networks(task);
    replicas(spec);
    ports(spec);
    if (flags.on("move-volumes")) {
      MoveVolumes.requestForUpdate(spec);
    }
    if (flags.on("leave-volumes")) {
      LeaveVolumes.request(spec);
    }
  }

  private void process(TaskSpec.Builder task) throws IOException {
    ProcessRuntimeFlagValidator.check(flags);
    if (!task.getGeneric().hasPayload()) {
      ProcessRuntimeFlagValidator.checkCustom(flags, task.getGeneric().getKind());
    }
    ProcessSpec old =
        TaskRuntimeMapping.process(task.build()).orElse(ProcessSpec.getDefaultInstance());
    ProcessSpec.Builder process = old.toBuilder().clearEnv().addAllEnv(variables(old.getEnvList()));
    if (flags.hasAny("image", "args")) {
      String executable = old.getCommandList().stream().findFirst().orElse("");
      List<String> arguments = old.getCommandList().stream().skip(1).toList();
      process
          .clearCommand()
          .addCommand(flags.has("image") ? flags.text("image") : executable)
          .addAllCommand(flags.value("args", TextSplitter::shell).orElse(arguments));
    }
    new RuntimeFlagApplier(flags).process(task, process, resolver);
  }

  private void container(ContainerSpec.Builder container) throws IOException {
    ContainerSpec old = container.build();
    flags.value("image", ImageReference::normalized).ifPresent(container::setImage);
    flags
        .value("args", TextSplitter::shell)
        .ifPresent(all -> container.clearArgs().addAllArgs(all));
    container.clearEnv().addAllEnv(variables(old.getEnvList()));
    mounts(container);
    ulimits(container);
    edited("group", old.getGroupsList(), text -> text)
        .ifPresent(all -> container.clearGroups().addAllGroups(all));
    edited("dns", old.getDnsConfig().getNameserversList(), ContainerSyntax::ip)
        .ifPresent(
            all -> container.getDnsConfigBuilder().clearNameservers().addAllNameservers(all));
    edited("dns-option", old.getDnsConfig().getOptionsList(), text -> text)
        .ifPresent(all -> container.getDnsConfigBuilder().clearOptions().addAllOptions(all));
    edited("dns-search", old.getDnsConfig().getSearchList(), FlagValueParsers::dnsSearch)
        .ifPresent(all -> container.getDnsConfigBuilder().clearSearch().addAllSearch(all));
    if (flags.hasAny("host-add", "host-rm")) {
      List<String> hosts = ExtraHostsEditor.without(old.getHostsList(), flags.all("host-rm"));
      hosts.addAll(flags.values("host-add", FlagValueParsers::extraHost));
      container.clearHosts().addAllHosts(new LinkedHashSet<>(hosts));
    }
    if (flags.hasAny("cap-add", "cap-drop")) {
      LinuxCapabilityEditor.edit(container, flags.all("cap-add"), flags.all("cap-drop"));
    }
    new RuntimeFlagApplier(flags).container(container, resolver);
  }

  private Collection<String> variables(List<String> old) {
    if (!flags.hasAny("env-add", "env-rm")) {
      return old;
    }
    Map<String, String> byName = new LinkedHashMap<>();
    old.forEach(variable -> byName.put(TextSplitter.pair(variable).key(), variable));
    flags.all("env-rm").forEach(byName::remove);
    flags
        .hiddenValues("env-add", environment::complete)
        .forEach(variable -> byName.put(TextSplitter.pair(variable).key(), variable));
    return byName.values();
  }

  private void mounts(ContainerSpec.Builder container) {
    if (!flags.hasAny("mount-add", "mount-rm")) {
      return;
    }
    Map<String, Mount> byTarget = new HashMap<>();
    for (Mount mount : flags.values("mount-add", MountParser::parse)) {
      if (byTarget.put(mount.getTarget(), mount) != null) {
        throw UsageError.conflict("--mount-add names the target " + mount.getTarget() + " twice");
      }
    }
    container
        .getMountsList()
        .reversed()
        .forEach(mount -> byTarget.putIfAbsent(mount.getTarget(), mount));
    flags.all("mount-rm").forEach(byTarget::remove);
    byTarget.values().stream()
        .sorted(Comparator.comparing(Mount::getSource).thenComparing(Mount::getTarget))
        .forEach(container.clearMounts()::addMounts);
  }

  private void ulimits(ContainerSpec.Builder container) {
    if (!flags.hasAny("ulimit-add", "ulimit-rm")) {
      return;
    }
    Map<String, ContainerSpec.Ulimit> byName = new TreeMap<>();
    container.getUlimitsList().forEach(limit -> byName.put(limit.getName(), limit));
    TextSplitter.map(flags.all("ulimit-rm")).keySet().forEach(byName::remove);
    flags.values("ulimit-add", FlagValueParsers::ulimit).forEach(u -> byName.put(u.getName(), u));
    container.clearUlimits().addAllUlimits(byName.values());
  }

  /** Applies a flag pair such as {@code --dns-add} and {@code --dns-rm}, if given, and sorts. */
  private Optional<Set<String>> edited(
      String name, List<String> old, Function<String, String> reader) {
    ListFlag flag = new ListFlag(flags, name);
    Set<String> all = new TreeSet<>(old);
    all.addAll(flag.added(reader));
    flag.removed().forEach(all::remove);
    return flag.isGiven() ? Optional.of(all) : Optional.empty();
  }

  /** Messages show a constraint without spaces, so a removal must match it in any spelling. */
  private void constraints(TaskSpec.Builder task) {
    List<String> removed = flags.values("constraint-rm", Constraint::withoutSpaces);
    List<String> kept =
        task.getPlacement().getConstraintsList().stream()
            .filter(text -> !removed.contains(Constraint.withoutSpaces(text)))
            .toList();
    edited("constraint", kept, text -> text)
        .ifPresent(all -> task.getPlacementBuilder().clearConstraints().addAllConstraints(all));
  }

  private void genericResources(TaskSpec.Builder task) {
    if (!flags.hasAny("generic-resource-add", "generic-resource-rm")) {
      return;
    }
    Resources.Builder reserved = task.getResourcesBuilder().getReservationsBuilder();
    reserved.addAllGeneric(flags.values("generic-resource-add", FlagValueParsers::genericResource));
    Map<String, GenericResource> byKind = new LinkedHashMap<>();
    reserved.getGenericList().forEach(resource -> byKind.put(kind(resource), resource));
    for (String kind : flags.all("generic-resource-rm")) {
      if (byKind.remove(kind) == null) {
        throw UsageError.conflict(
            "--generic-resource-rm " + kind + ": the service does not reserve that resource");
      }
    }
    reserved.clearGeneric().addAllGeneric(byKind.values());
  }

  private static String kind(GenericResource resource) {
    return resource.hasDiscreteResourceSpec()
        ? resource.getDiscreteResourceSpec().getKind()
        : resource.getNamedResourceSpec().getKind();
  }

  private void networks(TaskSpec.Builder task) throws IOException {
    if (!flags.hasAny("network-add", "network-rm")) {
      return;
    }
    Map<String, NetworkAttachmentConfig> byTarget = new TreeMap<>();
    task.getNetworksList().forEach(network -> byTarget.put(network.getTarget(), network));
    for (String name : flags.all("network-rm")) {
      byTarget.remove(resolver.networkId(name));
    }
    for (var network : flags.values("network-add", NetworkAttachmentParser::parse)) {
      String name = network.getTarget();
      String id = resolver.networkId(name);
      if (byTarget.put(id, network.setTarget(id).build()) != null) {
        throw UsageError.conflict("service is already attached to network " + name);
      }
    }
    task.clearNetworks().addAllNetworks(byTarget.values());
  }

  private void replicas(ServiceSpec.Builder spec) {
    Optional<Long> replicas = flags.value("replicas", NumberParser::uint);
    if (replicas.isPresent() && !scale(spec, replicas.get())) {
      throw UsageError.conflict(
          "--replicas cannot be used with global services, which run one task on every node");
    }
    Optional<Long> concurrent = flags.value("max-concurrent", NumberParser::uint);
    if (concurrent.isPresent() && !spec.hasReplicatedJob()) {
      throw UsageError.conflict(ServiceSpecBuilder.JOBS_ONLY);
    }
    concurrent.ifPresent(n -> spec.getReplicatedJobBuilder().setMaxConcurrent(n));
  }

  private void ports(ServiceSpec.Builder spec) {
    if (!flags.hasAny("publish-add", "publish-rm")) {
      return;
    }
    List<PortConfig> old = spec.getEndpoint().getPortsList();
    List<PortConfig> removed = ports("publish-rm");
    Map<String, PortConfig> ports = new TreeMap<>();
    old.stream()
        .filter(port -> removed.stream().noneMatch(gone -> matches(gone, port)))
        .forEach(port -> ports.put(key(port), port));
    for (PortConfig port : ports("publish-add")) {
      // Without an explicit wildcard, the managers would keep the port's previous address.
      boolean wildcard = port.getHostIp().isEmpty() && HostAddresses.anyIn(old);
      ports.putIfAbsent(
          key(port), wildcard ? port.toBuilder().setHostIp(HostAddresses.ALL).build() : port);
    }
    spec.getEndpointBuilder().clearPorts().addAllPorts(ports.values());
  }

  private List<PortConfig> ports(String flag) {
    return flags.values(flag, PortSyntax::parse).stream().flatMap(List::stream).toList();
  }

  private static boolean matches(PortConfig given, PortConfig port) {
    return (given.getHostIp().isEmpty() || given.getHostIp().equals(port.getHostIp()))
        && given.getTargetPort() == port.getTargetPort()
        && given.getProtocol() == port.getProtocol()
        && given.getPublishMode() == port.getPublishMode();
  }

  private static String key(PortConfig port) {
    String address = port.getHostIp().isEmpty() ? HostAddresses.ALL : port.getHostIp();
    return port.getPublishedPort()
        + ":"
        + port.getTargetPort()
        + "/"
        + port.getProtocol()
        + "/"
        + port.getPublishMode()
        + "@"
        + address;
  }
}
