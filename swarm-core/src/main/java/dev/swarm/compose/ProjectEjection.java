package dev.swarm.compose;

import dev.swarm.compose.YamlValue.Mapping;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.model.Node;
import dev.swarm.core.port.Reason;
import dev.swarm.core.spec.ProjectLabels;
import dev.swarm.core.spec.StackLabel;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.text.Printable;
import dev.swarm.v1.ComposeContainer;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathUse;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Returns a project to Docker Compose on the client's node. Afterwards, {@code docker compose up}
 * finds the images that the tasks ran, and everything that they wrote.
 */
public final class ProjectEjection {
  /** Differs from every real hash, so that Docker Compose replaces the container. */
  private static final String PLACEHOLDER_HASH = AdoptedContainer.LABEL + "config-hash=swarm-eject";

  private final ComposeProject project;
  private final StackNamespace stack;
  private final TakeoverCluster cluster;
  private final ListVolumesResponse listing;
  private final Node node;
  private final List<ServiceSpec> services;
  private final LocalBinds local;
  private final EjectedImages images;
  private final List<ReturnedFiles> returned = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /**
   * Plans the return. It changes nothing, but pulls the images that this node lacks.
   *
   * @throws ComposeError if Docker Compose would not find all data on this node
   */
  public ProjectEjection(ComposeFile file, String stackName, TakeoverCluster cluster)
      throws IOException {
    this.cluster = cluster;
    stack = StackNamespace.named(stackName);
    listing = cluster.volumes();
    List<Node> nodes = cluster.nodes();
    node = ClientNode.require(listing, nodes, "eject the project");
    project = file.contents().asStored(listing, nodes);
    services = cluster.services();
    Set<String> existing =
        listing.getCopiesList().stream().map(VolumeCopy::getName).collect(Collectors.toSet());
    local = new LocalBinds(project, stack, Set.of(), existing);
    List<Path> copied =
        local.volumes().keySet().stream()
            .filter(source -> existing.contains(local.volumeName(source)))
            .toList();
    for (Path source : copied) {
      if (copied.stream().filter(source::startsWith).count() == 1) {
        returned.add(
            new ReturnedFiles(
                local, copied.stream().filter(part -> part.startsWith(source)).toList()));
      }
    }
    checkProject();
    checkVolumes();
    checkHostPaths(nodes);
    checkTasks();
    checkNetworks();
    images = new EjectedImages(project, services, listing.getProject(), cluster);
  }

  private void checkProject() throws IOException {
    if (project.inPlace().filter(files -> !files.isHere()).isPresent()) {
      throw refusal(
          "its files are in %s; run the command there"
              .formatted(project.inPlace().orElseThrow().location()));
    }
    List<String> placeholders = placeholders();
    for (ComposeContainer container : listing.getComposeContainersList()) {
      if (container.getNodeName().equals(node.name())
          && !placeholders.contains(container.getId())) {
        throw refusal(
            "Docker Compose already has container %s. If an adoption was interrupted, run 'swarm compose up --adopt' first"
                .formatted(container.getName()));
      }
    }
    if (services.isEmpty()
        && returned.isEmpty()
        && project.inPlace().isEmpty()
        && listing.getProject().getImagesCount() == 0
        && volumes().isEmpty()) {
      throw refusal("the swarm has no service, image or volume of it");
    }
    for (ServiceSpec service : services) {
      for (Mount mount : mounts(service)) {
        if (mount.getSource().matches(Pattern.quote(stack.scope("")) + "(dir|file)-.*")
            && !local.isSourceVolume(mount.getSource())
            && !declared().contains(mount.getSource())) {
          throw refusal(
              "service %s has its files in volume %s, for which the Compose file has no writable bind mount; use the files that were deployed"
                  .formatted(nameOf(service), mount.getSource()));
        }
      }
    }
  }

  private List<String> declared() {
    Mapping volumes = project.whole().child("volumes");
    return volumes.names().stream()
        .map(key -> ComposeValues.name(stack, key, volumes.child(key)))
        .toList();
  }

  /** Returns the copies of the named and anonymous volumes. */
  private List<VolumeCopy> volumes() {
    Set<String> names = new HashSet<>(declared());
    for (ServiceSpec service : services) {
      for (int replica = 1; replica <= replicas(service); replica++) {
        names.addAll(anonymousVolumes(service, replica).values());
      }
    }
    return listing.getCopiesList().stream().filter(copy -> names.contains(copy.getName())).toList();
  }

  private void checkVolumes() {
    List<VolumeCopy> current =
        volumes().stream()
            .filter(
                copy ->
                    copy.getState() == VolumeCopy.State.CURRENT
                        || copy.getState() == VolumeCopy.State.MISSING)
            .toList();
    List<String> here =
        current.stream()
            .filter(copy -> copy.getNodeId().equals(node.idText()))
            .map(VolumeCopy::getName)
            .toList();
    Set<String> moving = new HashSet<>();
    List<String> moves = new ArrayList<>();
    for (VolumeCopy copy : current) {
      if (copy.getState() == VolumeCopy.State.MISSING) {
        throw refusal(
            "the data of volume %s is missing; see 'swarm volume ls'".formatted(copy.getName()));
      } else if (!here.contains(copy.getName())) {
        if (!moving.contains(copy.getName())) {
          addGroup(copy.getName(), moving);
          moves.add("'swarm volume move %s %s'".formatted(copy.getName(), node.name()));
        }
      } else if (!copy.getNodeId().equals(node.idText())) {
        warnings.add(
            "Docker Compose does not get the other copy of volume %s, on node %s."
                .formatted(copy.getName(), copy.getNodeName()));
      }
    }
    if (!moves.isEmpty()) {
      throw refusal(
          "some of its volumes are on other nodes; run %s first"
              .formatted(String.join(" and ", moves)));
    }
  }

  private void checkHostPaths(List<Node> nodes) {
    Set<Path> mounted =
        project.allServices().children().stream()
            .flatMap(service -> service.mappings("volumes").stream())
            .flatMap(mount -> mount.text("source").stream())
            .map(source -> Path.of(source).normalize())
            .collect(Collectors.toSet());
    for (HostPathState path : listing.getHostPathsList()) {
      List<String> ids = path.getUsesList().stream().map(HostPathUse::getNodeId).toList();
      if (mounted.contains(Path.of(path.getPath()))
          && !ids.isEmpty()
          && !ids.contains(node.idText())) {
        throw refusal(
            "the data in %s is on node %s; run the command there, or stop the project, copy the directory here, and deploy it with the constraint node.hostname==%s"
                .formatted(
                    path.getPath(),
                    nodes.stream()
                        .filter(other -> ids.contains(other.idText()))
                        .map(Node::name)
                        .findFirst()
                        .orElse(ids.getFirst()),
                    node.hostname()));
      }
    }
  }

  private List<String> networks(boolean external) {
    Mapping networks = project.whole().child("networks");
    return ComposeObjectConverter.usedNetworks(project.allServices()).stream()
        .filter(key -> networks.child(key).on("external") == external)
        .map(key -> ComposeValues.name(stack, key, networks.child(key)))
        .toList();
  }

  /** Docker Compose cannot join an overlay network, or create its own while one has that name. */
  private void checkNetworks() throws IOException {
    Map<String, String> overlays = cluster.overlayNetworks();
    for (String name : networks(true)) {
      if (overlays.containsKey(name)) {
        throw refusal(
            "Docker Compose cannot join the swarm's network %s; remove it from the Compose file, or name a bridge network"
                .formatted(name));
      }
    }
    for (ServiceSpec other : cluster.allServices()) {
      for (String name : networks(false)) {
        if (!StackLabel.of(other.getAnnotations()).equals(stack.name())
            && other.getTask().getNetworksList().stream()
                .anyMatch(network -> network.getTarget().equals(overlays.get(name)))) {
          throw refusal(
              "service %s uses its network %s; eject that project first, or deploy it without the network"
                  .formatted(other.getAnnotations().getName(), name));
        }
      }
    }
  }

  /** Adds a volume, and those that move with it because a replica mounts both. */
  private void addGroup(String volume, Set<String> group) {
    if (!group.add(volume)) {
      return;
    }
    for (ServiceSpec service : services) {
      for (int replica : IntStream.rangeClosed(1, (int) replicas(service)).toArray()) {
        List<String> mounted =
            mounts(service).stream()
                .filter(Storage::isLocal)
                .map(mount -> AnonymousVolumes.nameFor(service, mount, replica))
                .toList();
        if (mounted.contains(volume)) {
          mounted.forEach(other -> addGroup(other, group));
        }
      }
    }
  }

  private void checkTasks() throws IOException {
    for (Task task : cluster.tasks()) {
      if (task.getDesiredState() == TaskState.COMPLETE
          && task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE) {
        throw refusal(
            "task %s of a job still runs; wait for it, or remove its service"
                .formatted(task.getId()));
      }
    }
  }

  /** Describes what {@link #run} does. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>(warnings);
    services.forEach(service -> notes.add(nameOf(service) + ": is stopped and removed"));
    returned.forEach(files -> notes.add(files.note()));
    notes.addAll(images.warnings());
    return notes;
  }

  /**
   * Stops and removes the stack, and keeps all volumes. After a failure, a new run continues.
   * Returns warnings.
   */
  public List<String> run() throws IOException {
    // This changes nothing, but fails early for a user who may not take the last step.
    cluster.updateProject(update().setDirectory(listing.getProject().getDirectory()).build());

    images.tag();
    stopServices();
    try {
      copyFiles();
    } catch (IOException e) {
      throw new IOException(
          "cannot eject project %s: %s\nIts services are stopped, and its volumes are unchanged. Run the command again, as root if it lacked a permission, or run 'swarm compose start'."
              .formatted(stack.name(), Reason.of(e)),
          e);
    }
    if (!services.isEmpty()) {
      for (String id : placeholders()) {
        cluster.docker(List.of("rm", id));
      }
      for (ServiceSpec service : services) {
        createPlaceholders(service);
      }
      cluster.removeStack();
    }
    // Docker Compose changes the files and tags from now on, so a later deploy must use them.
    project
        .inPlace()
        .orElse(InPlaceFiles.at(project.loader().folder(), node))
        .store(listing.getProject(), cluster);
    cluster.updateProject(update().setForgetImages(true).setForgetPaths(true).build());
    List<String> retired =
        TakeoverVolumes.retire(
            cluster, local.volumes().keySet().stream().map(local::volumeName).toList());
    ComposeContainers.awaitRemoval(cluster, networks(false));
    return retired;
  }

  private UpdateProjectRequest.Builder update() {
    return UpdateProjectRequest.newBuilder().setStack(stack.name());
  }

  /** Stops each service before its dependencies. */
  private void stopServices() throws IOException {
    Map<String, Integer> order = ProjectStops.startOrder(project.file());
    Map<Integer, List<String>> stages = new TreeMap<>(Comparator.reverseOrder());
    services.stream()
        .filter(ProjectStops::canStop)
        .forEach(
            service ->
                stages
                    .computeIfAbsent(
                        order.getOrDefault(nameOf(service), 0), unused -> new ArrayList<>())
                    .add(service.getAnnotations().getName()));
    for (List<String> stage : stages.values()) {
      cluster.stop(stage);
    }
  }

  private void copyFiles() throws IOException {
    try {
      for (ReturnedFiles files : returned) {
        files.download(cluster);
      }
      for (ReturnedFiles files : returned) {
        files.install();
      }
    } finally {
      for (ReturnedFiles files : returned) {
        files.discard();
      }
    }
  }

  private List<String> placeholders() throws IOException {
    return cluster
        .docker(
            List.of(
                "ps",
                "--all",
                "--quiet",
                "--no-trunc",
                "--filter=label=" + PLACEHOLDER_HASH,
                "--filter=label=" + AdoptedContainer.LABEL + "project=" + stack.name()))
        .lines()
        .toList();
  }

  /**
   * Docker Compose finds an anonymous volume only on the container that it replaces, so each
   * replica leaves one that cannot start.
   */
  private void createPlaceholders(ServiceSpec service) throws IOException {
    for (int replica = 1; replica <= replicas(service); replica++) {
      Map<String, String> volumes = anonymousVolumes(service, replica);
      if (volumes.isEmpty()) {
        return;
      }
      List<String> words =
          new ArrayList<>(
              List.of(
                  "create",
                  "--name=%s-%s-%d".formatted(stack.name(), nameOf(service), replica),
                  "--network=none",
                  "--entrypoint=/run-docker-compose-up-first",
                  "--label=" + PLACEHOLDER_HASH));
      Stream.of(
              "project=" + stack.name(),
              "service=" + nameOf(service),
              "container-number=" + replica,
              "oneoff=False")
          .forEach(label -> words.add("--label=" + AdoptedContainer.LABEL + label));
      volumes.forEach((target, name) -> words.add("--volume=" + name + ":" + target + ":nocopy"));
      // At a VOLUME of the image, the engine would add a volume that hides the real one.
      mounts(service).stream()
          .filter(mount -> !ProjectLabels.isAnonymous(mount))
          .forEach(mount -> words.add("--mount=type=tmpfs,target=" + mount.getTarget()));
      words.add(images.idOf(nameOf(service)));
      cluster.docker(words);
    }
  }

  private static long replicas(ServiceSpec service) {
    ServiceSpec.Builder started = service.toBuilder();
    ProjectStops.start(started);
    return Math.max(1, started.getReplicated().getReplicas());
  }

  private static Map<String, String> anonymousVolumes(ServiceSpec service, int replica) {
    return mounts(service).stream()
        .filter(ProjectLabels::isAnonymous)
        .collect(
            Collectors.toMap(
                Mount::getTarget, mount -> AnonymousVolumes.nameFor(service, mount, replica)));
  }

  private static List<Mount> mounts(ServiceSpec service) {
    return service.getTask().getContainer().getMountsList();
  }

  private String nameOf(ServiceSpec service) {
    return stack.descope(service.getAnnotations().getName());
  }

  private ComposeError refusal(String reason) {
    return new ComposeError(
        Printable.of("cannot eject project %s: %s".formatted(stack.name(), reason)));
  }
}
