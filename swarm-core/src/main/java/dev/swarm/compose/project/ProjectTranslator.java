package dev.swarm.compose.project;

import com.google.protobuf.Int64Value;
import dev.swarm.compose.build.EarlyBuilds;
import dev.swarm.compose.build.ProjectImages;
import dev.swarm.compose.build.ProjectPlatforms;
import dev.swarm.compose.file.BridgeOptions;
import dev.swarm.compose.file.ComposeClusterVolumes;
import dev.swarm.compose.file.ComposeDeployConverter;
import dev.swarm.compose.file.ComposeHooks;
import dev.swarm.compose.file.ComposeObjectConverter;
import dev.swarm.compose.file.ComposePathResolver;
import dev.swarm.compose.file.ComposeProcessSpecConverter;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.ComposeSidecars;
import dev.swarm.compose.file.ComposeStackConverter;
import dev.swarm.compose.file.DroppedRestrictions;
import dev.swarm.compose.file.ProjectLimits;
import dev.swarm.compose.file.ProjectSchema;
import dev.swarm.compose.mount.KeptFiles;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.mount.WritableFiles;
import dev.swarm.compose.yaml.ComposeValueSchemas;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.base.template.Template;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.Dependency;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ResourceRequirements;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Rewrites a project as the stack that behaves as the project does under Docker Compose. */
public final class ProjectTranslator {
  private static final String HOST_NETWORK = "(host)"; // no declared network can have this key

  private static final long CPU_PERIOD_DEFAULT = 100_000;

  private final ComposeProject project;
  private final StackNamespace stack;
  private final ProjectBinds binds;
  private final ProjectImages images;
  private final Mapping tree;
  private final Set<String> awaited = new HashSet<>();
  private final Map<String, Set<String>> linkAliases = new HashMap<>();

  public ProjectTranslator(ComposeProject project, StackNamespace stack) {
    this(
        project,
        stack,
        new WritableFiles(project, stack, Map.of(), Set.of(), ProjectOptions.DEFAULTS).readOnly(),
        Set.of(),
        KeptFiles.NONE);
  }

  /** {@code readOnly} and {@code existing} are as in {@link LocalBinds}. */
  ProjectTranslator(
      ComposeProject project,
      StackNamespace stack,
      Set<Path> readOnly,
      Set<String> existing,
      KeptFiles kept) {
    this.project = project;
    this.stack = stack;
    ProjectLimits.check(project.tree());
    binds = new ProjectBinds(project, new LocalBinds(project, stack, readOnly, existing), kept);
    Mapping bound = binds.translate();
    images = new ProjectImages(project, stack, binds.embedded());
    project.allServices().children().forEach(this::findReferences);
    BridgeOptions bridges = new BridgeOptions(bound.child("networks"));
    ComposeSidecars sidecars = new ComposeSidecars(bound);
    Mapping services =
        ComposePathResolver.named(
            bound.child("services"),
            (name, given) -> {
              Mapping service = restart(name, resources(container(images.named(name, given))));
              return networks(name, bridges.bindPorts(sidecars.label(service, stack)));
            });
    // A secret that only a build uses stays on the client.
    Set<String> usedSecrets = secretsUsedAtRunTime(services, bound);
    bound = bound.edit("secrets", all -> all.retain(usedSecrets::contains));
    for (String section : List.of("secrets", "configs")) {
      bound =
          bound.edit(
              section,
              all ->
                  ComposePathResolver.named(
                      all, (key, object) -> unlessKept(section, key, object, kept)));
    }
    Mapping host =
        Mapping.empty(bound.position())
            .with("name", "host")
            .with("external", Scalar.yes(bound.position()));
    tree =
        ComposePathResolver.each(
                bound.with("services", services), "networks", OverlayNetworks::translate)
            .edit("networks", all -> all.with(HOST_NETWORK, host));
  }

  private static Set<String> secretsUsedAtRunTime(Mapping services, Mapping file) {
    Set<String> used = new HashSet<>();
    for (Mapping service : services.children()) {
      for (Mapping secret : service.mappings("secrets")) {
        secret.text("source").ifPresent(used::add);
      }
    }
    new ComposeClusterVolumes(file).secrets().forEach(used::add);
    return used;
  }

  /** A kept secret or config counts as external, so that the deploy does not send it. */
  private Mapping unlessKept(String section, String key, Mapping object, KeptFiles kept) {
    String name = project.objectName(stack, section, key);
    return kept.has(section, name)
        ? Mapping.empty(object.position())
            .with("name", name)
            .with("external", Scalar.yes(object.position()))
        : object;
  }

  private void findReferences(Mapping service) {
    Mapping dependencies = service.child("depends_on");
    for (String name : dependencies.names()) {
      String condition = dependencies.child(name).text("condition").orElse("");
      if (condition.equals("service_completed_successfully")) {
        awaited.add(name);
      }
    }
    for (String link : service.texts("links")) {
      String[] serviceAndAlias = link.split(":", 2);
      if (serviceAndAlias.length == 2) {
        linkAliases
            .computeIfAbsent(serviceAndAlias[0], _ -> new HashSet<>())
            .add(serviceAndAlias[1]);
      }
    }
  }

  /** Returns how the services differ from what Docker Compose does. */
  List<String> warnings() {
    return project.selection().all().stream()
        .filter(name -> readsOneEngine(project.services().child(name)))
        .map(name ->
            "%s: the Docker socket shows only the containers of the task's own node. For Traefik, use --providers.swarm instead of --providers.docker, move the services' routing labels to deploy.labels, and give %s the deploy label %s=%s."
                .formatted(name, name, ReadOnlySocket.LABEL, ReadOnlySocket.VALUE))
        .toList();
  }

  private static boolean readsOneEngine(Mapping service) {
    return service.mappings("volumes").stream()
            .anyMatch(mount -> mount.text("source").orElse("").endsWith("/docker.sock"))
        && !service.child("deploy").child("labels").has(ReadOnlySocket.LABEL)
        && service.texts("command").stream()
            .noneMatch(word -> word.matches("(?i).*(providers\\.swarm|swarmmode).*"));
  }

  /** Builds the images that come from the client, and returns their local names by service. */
  Map<String, String> build(
      ProjectCluster cluster, EarlyBuilds early, UnaryOperator<String> platformOf)
      throws IOException {
    Map<String, String> platforms = new LinkedHashMap<>();
    images.services().forEach(name -> platforms.put(name, platformOf.apply(name)));
    return images.build(platforms, binds.local(), early, cluster);
  }

  /** Chooses an image's platform. The mounts in {@code planned} show which data its tasks need. */
  String platformFor(
      String name,
      List<Node> nodes,
      ListVolumesResponse listing,
      Collection<ServiceSpec> deployed,
      Collection<ServiceSpec> planned) {
    ServiceSpec.Builder wanted = ServiceSpec.newBuilder();
    ComposeDeployConverter.convert(tree.child("services").child(name), wanted);
    Set<String> nodesWithData =
        ProjectPlatforms.nodesWithData(specOf(name, planned), listing, project.inPlace());
    Optional<String> platform =
        ProjectPlatforms.of(wanted.build(), specOf(name, deployed), nodes, nodesWithData);
    if (platform.isEmpty()) {
      throw project
          .services()
          .at(name)
          .error(
              "no available node meets the service's platform and constraints; change them, or add"
                  + " a node");
    }
    return project.allServices().child(name).text("platform").orElse(platform.get());
  }

  private ServiceSpec specOf(String name, Collection<ServiceSpec> specs) {
    return specs.stream()
        .filter(spec -> spec.getAnnotations().getName().equals(stack.scope(name)))
        .findFirst()
        .orElse(ServiceSpec.getDefaultInstance());
  }

  ProjectBinds binds() {
    return binds;
  }

  ProjectImages images() {
    return images;
  }

  public StackSpec toSpec() {
    DroppedRestrictions.check(project);
    StackSpec.Builder spec = ComposeStackConverter.convert(project.withTree(tree), stack, true);
    Set<String> perNode =
        spec.getServicesList().stream()
            .map(StackService::getSpec)
            .filter(ProjectTranslator::isGlobal)
            .flatMap(service -> service.getTask().getContainer().getMountsList().stream())
            .map(Mount::getSource)
            .collect(Collectors.toSet());
    // All profiles count, so that activating a sidecar does not restart its owner.
    Set<String> ipcOwners = new ComposeSidecars(project.whole()).ipcOwners();
    for (StackService.Builder service : spec.getServicesBuilderList()) {
      awaitHooks(service);
      ServiceSpec.Builder own = service.setStartExited(true).getSpecBuilder();
      String name = stack.descope(own.getAnnotations().getName());
      Mapping given = project.services().child(name);
      label(own, given);
      if (ipcOwners.contains(name)) {
        shareIpc(own.getAnnotationsBuilder());
      }
      OpenUpdateSettings.label(own, given.child("deploy"));
      if (own.getTask().hasContainer()) {
        keepWithData(own, perNode);
        swap(tree.child("services").child(name), own.getTaskBuilder().getResourcesBuilder());
        ComposeHooks.addTo(own.getTaskBuilder().getContainerBuilder(), given, project.loader());
      }
    }
    return project.selection().applyTo(spec, stack).build();
  }

  /**
   * Makes a service wait until a dependency with hooks is healthy, because a task counts as started
   * while its hooks still run. A sidecar does not wait for its owner in this way: its node already
   * delays it, and the owner's health may depend on the sidecar.
   */
  private void awaitHooks(StackService.Builder dependent) {
    for (Dependency.Builder dependency : dependent.getAfterBuilderList()) {
      Mapping service = tree.child("services").child(stack.descope(dependency.getService()));
      if (dependency.getGoal() == Goal.STARTED
          && ComposeHooks.delayDependents(service)
          && !service.child("deploy").text("mode").orElse("").endsWith("job")
          && !DependentUpdates.isOwner(dependency.getService(), dependent.getSpec())) {
        dependency.setGoal(Goal.HEALTHY);
      }
    }
  }

  /**
   * Labels the service with its project, its container name, and what happens to an unhealthy task.
   * Docker Compose never stops an unhealthy container, so a task that might not be restarted keeps
   * running. With an unlimited {@code restart}, a task that has been healthy once is replaced. A
   * file that sets the swarm's own {@code restart_policy} or {@code failure_action} gets the
   * swarm's behavior.
   */
  private void label(ServiceSpec.Builder service, Mapping given) {
    Mapping deploy = given.child("deploy");
    service.getAnnotationsBuilder().putLabels(ProjectLabels.PROJECT, stack.name());
    given
        .text("container_name")
        .ifPresent(
            name -> service.getAnnotationsBuilder().putLabels(ExecLabels.CONTAINER_NAME, name));
    if (deploy.has("restart_policy")) {
      return;
    }
    if (deploy.child("update_config").has("failure_action")) {
      service.getAnnotationsBuilder().putLabels(SlowStart.LABEL, SlowStart.WITH_DATA);
    } else if (given.text("restart").orElse("").matches("|no|on-failure:[1-9].*")) {
      service.getAnnotationsBuilder().putLabels(ProjectLabels.KEEP_UNHEALTHY, "true");
    } else {
      service.getAnnotationsBuilder().putLabels(SlowStart.LABEL, SlowStart.ALWAYS);
    }
  }

  /** Lets sidecars join their owner's IPC namespace, unless the owner has its own IPC setting. */
  private static void shareIpc(Annotations.Builder owner) {
    if (!owner.containsLabels(ContainerOption.IPC.label())) {
      owner.putLabels(ContainerOption.IPC.label(), ContainerOption.SHAREABLE);
    }
  }

  private static boolean isGlobal(ServiceSpec spec) {
    return ServiceMode.parse(spec).isGlobal();
  }

  private static void keepWithData(ServiceSpec.Builder service, Set<String> perNode) {
    for (Mount.Builder mount :
        service.getTaskBuilder().getContainerBuilder().getMountsBuilderList()) {
      String source = mount.getSource();
      if (Storage.isLocal(mount.build())
          && !perNode.contains(source)
          && !source.contains("{{")
          && !mount.getVolumeOptions().containsLabels(VolumeKind.LABEL)) {
        mount.getVolumeOptionsBuilder().putLabels(VolumeKind.LABEL, VolumeKind.SINGLE.text());
      }
    }
    boolean waits =
        Storage.mountsLocal(service.getTask())
            || HostPathMount.of(service.build()).stream().anyMatch(HostPathMount::writes);
    Annotations.Builder annotations = service.getAnnotationsBuilder();
    if (waits && !isGlobal(service.build()) && !annotations.containsLabels(RescheduleDelay.LABEL)) {
      annotations.putLabels(RescheduleDelay.LABEL, "never");
    }
  }

  /**
   * Converts the swap settings. Compose's {@code memswap_limit} is memory plus swap, but a
   * service's limit is the swap alone.
   */
  private static void swap(Mapping service, ResourceRequirements.Builder resources) {
    service.number("mem_swappiness").map(Int64Value::of).ifPresent(resources::setMemorySwappiness);
    long total = service.text("memswap_limit").map(ProjectSchema::swapLimit).orElse(0L);
    long memory = resources.getLimits().getMemoryBytes();
    if (total > 0 && (memory == 0 || total < memory)) {
      throw service
          .at("memswap_limit")
          .error("includes the memory; set a \"mem_limit:\" that is not larger");
    }
    if (total != 0 && memory > 0) {
      resources.setSwapBytes(Int64Value.of(total < 0 ? -1 : total - memory));
    }
  }

  private static Mapping container(Mapping given) {
    Mapping service = given;
    // A swarm would expand these as templates.
    for (var variable : given.map("environment").entrySet()) {
      if (variable.getValue().contains("{{")) {
        service =
            service.edit(
                "environment",
                all -> all.with(variable.getKey(), Template.literal(variable.getValue())));
      }
    }
    // A service spec cannot clear the image's entrypoint, but can replace it.
    if (given.has("entrypoint") && String.join("", given.texts("entrypoint")).isEmpty()) {
      service = service.with("entrypoint", given.items("command")).without("command");
    }
    Optional<String> architecture = given.text("platform").flatMap(ProjectImages::nodeArchitecture);
    if (architecture.isPresent()) {
      Scalar constraint =
          Scalar.text(given.at("platform"), "node.platform.arch==" + architecture.get());
      service =
          service.edit(
              "deploy",
              deploy ->
                  deploy.edit("placement", placement -> placement.plus("constraints", constraint)));
    }
    return service;
  }

  private static Mapping resources(Mapping given) {
    Mapping service = given;
    long quota = given.number("cpu_quota").orElse(0L);
    if (quota > 0 && !given.has("cpus")) {
      long period =
          given.number("cpu_period").filter(value -> value > 0).orElse(CPU_PERIOD_DEFAULT);
      String cpus =
          BigDecimal.valueOf(quota)
              .divide(BigDecimal.valueOf(period), 9, RoundingMode.UP)
              .toPlainString();
      service =
          service.with(
              "cpus",
              ComposeValueSchemas.CPUS.read(
                  Scalar.text(given.at("cpu_quota"), cpus), new ComposeWarnings()));
    }
    service = resource(service, "cpus", "limits", "cpus");
    service = resource(service, "mem_limit", "limits", "memory");
    service = resource(service, "pids_limit", "limits", "pids");
    return resource(service, "mem_reservation", "reservations", "memory");
  }

  private static Mapping resource(Mapping service, String key, String section, String name) {
    if (service.text(key).orElse("-1").equals("-1")) {
      return service;
    }
    UnaryOperator<Mapping> set =
        amounts -> amounts.has(name) ? amounts : amounts.with(name, service.get(key).orElseThrow());
    return service
        .without(key)
        .edit("deploy", deploy -> deploy.edit("resources", all -> all.edit(section, set)));
  }

  private Mapping restart(String name, Mapping service) {
    Mapping deploy = service.child("deploy");
    String restart = service.text("restart").orElse("");
    if (!deploy.has("restart_policy") && restart.matches("|no")) {
      deploy = deploy.edit("restart_policy", policy -> policy.with("condition", "none"));
    }
    // A service whose completion others await becomes a job. A rollback leaves jobs alone, so it
    // does not run an old database migration again.
    return service.with(
        "deploy",
        awaited.contains(name) && !deploy.has("mode")
            ? deploy.with("mode", "replicated-job")
            : deploy);
  }

  private Mapping networks(String name, Mapping service) {
    Mapping none = Mapping.empty(service.at("networks"));
    if (ComposeProcessSpecConverter.isProcess(service) || ComposeSidecars.joinsNetwork(service)) {
      return service;
    }
    if (service.text("network_mode").orElse("").equals("host")) {
      return service.without("ports").with("networks", none.with(HOST_NETWORK, none));
    }
    Set<String> aliases = new TreeSet<>();
    service.text("container_name").ifPresent(aliases::add);
    service.text("hostname").ifPresent(aliases::add);
    aliases.addAll(linkAliases.getOrDefault(name, Set.of()));
    aliases.removeIf(alias -> alias.equals(name) || !alias.matches("[\\w.-]+"));
    Mapping result =
        service.child("networks").names().isEmpty()
            ? service.with("networks", none.with(ComposeObjectConverter.DEFAULT_NETWORK, none))
            : OverlayNetworks.withFixedAddresses(service);
    for (String alias : aliases) {
      result =
          ComposePathResolver.each(
              result,
              "networks",
              network -> network.plus("aliases", Scalar.text(network.position(), alias)));
    }
    return result;
  }
}
