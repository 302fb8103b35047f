package dev.swarm.compose.takeover;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.ComposeClusterVolumes;
import dev.swarm.compose.file.ComposeObjectConverter;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.local.ClientNode;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.HeldNameRelease;
import dev.swarm.v1.ComposeContainer;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathUse;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Returns a project to Docker Compose on the client's node. Afterwards, {@code docker compose up}
 * finds the images that the tasks ran, and everything that they wrote.
 */
public final class ProjectEjection {

  private final ComposeProject project;
  private final StackNamespace stack;
  private final TakeoverCluster cluster;
  private final ListVolumesResponse listing;
  private final Node node;
  private final List<ServiceSpec> services;
  private final LocalBinds local;
  private final EjectedImages images;
  private final Placeholders placeholders;
  private final List<ReturnedFiles> returned = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /**
   * The IDs of containers that a 'docker compose up' created but could not start. They must be
   * removed, because their networks are removed with the stack.
   */
  private final List<String> strays = new ArrayList<>();

  private volatile boolean cancelled;

  /**
   * Plans the return. It changes nothing, but pulls the images that this node lacks.
   *
   * @throws ComposeError if Docker Compose would not find all data on this node
   */
  public ProjectEjection(ComposeProject given, String stackName, TakeoverCluster cluster)
      throws IOException {
    this.cluster = cluster;
    stack = given.namespace(stackName);
    placeholders = new Placeholders(stack, cluster);
    services = cluster.services();
    checkClusterVolumes(given);
    listing = cluster.volumes();
    List<Node> nodes = cluster.nodes();
    node = ClientNode.require(listing, nodes, "eject the project");
    project = given.asStored(listing, nodes);
    Set<String> existing =
        listing.getCopiesList().stream().map(VolumeCopy::getName).collect(Collectors.toSet());
    local = new LocalBinds(project, stack, Set.of(), existing);
    List<Path> copied =
        local.volumes().keySet().stream()
            .filter(source -> existing.contains(local.volumeName(source)))
            .toList();
    for (Path source : copied) {
      boolean isOutermost = copied.stream().filter(source::startsWith).count() == 1;
      if (isOutermost) {
        returned.add(
            new ReturnedFiles(
                local, cluster, copied.stream().filter(part -> part.startsWith(source)).toList()));
      }
    }
    checkDirectory();
    checkComposeContainers();
    checkAnythingToEject();
    checkBindVolumes();
    checkVolumes();
    checkHostPaths(nodes);
    checkNetworks();
    checkCheckout(copied);
    images = new EjectedImages(project, services, listing.getProject(), cluster);
  }

  private void checkCheckout(List<Path> copied) throws IOException {
    List<Path> selected =
        project.services().children().stream()
            .flatMap(service -> service.mappings("volumes").stream())
            .flatMap(mount -> local.source(mount).stream())
            .filter(copied::contains)
            .toList();
    EjectedDifferences differences =
        new EjectedDifferences(project, stack, services, listing.getProject(), selected, cluster);
    if (!differences.losses().isEmpty()) {
      throw refusal(
          String.join("; ", differences.losses())
              + ". Update this checkout, for example with 'git pull', or deploy its version with"
              + " 'swarm compose up --yes' first");
    }
    if (!differences.onlyInSwarm().isEmpty()) {
      throw refusal(String.join("\n", differences.onlyInSwarm()));
    }
    warnings.addAll(differences.notes());
  }

  private void checkClusterVolumes(ComposeProject declared) {
    List<String> volumes = new ArrayList<>();
    for (ServiceSpec service : services) {
      for (Mount mount : service.getTask().getContainer().getMountsList()) {
        if (mount.getType() == Mount.Type.CLUSTER) {
          volumes.add(mount.getSource());
        }
      }
    }
    volumes.addAll(new ComposeClusterVolumes(declared.whole()).mounted());
    if (!volumes.isEmpty()) {
      throw refusal(
          "Docker Compose cannot mount cluster volume %s; copy its data to a local volume, and deploy the project with that volume first"
              .formatted(volumes.getFirst()));
    }
  }

  private void checkDirectory() {
    if (project.inPlace().filter(files -> !files.isHere()).isPresent()) {
      throw refusal(
          "its files are in %s; run the command there"
              .formatted(project.inPlace().orElseThrow().location()));
    }
  }

  private void checkComposeContainers() throws IOException {
    List<String> own = placeholders.ids();
    for (ComposeContainer container : listing.getComposeContainersList()) {
      if (!container.getNodeName().equals(node.name()) || own.contains(container.getId())) {
        continue;
      }
      if (container.getNeverStarted() && !services.isEmpty()) {
        strays.add(container.getId());
      } else {
        throw refusal(
            "Docker Compose already has container %s. If an adoption was interrupted, run 'swarm compose up --adopt' first"
                .formatted(container.getName()));
      }
    }
  }

  private void checkAnythingToEject() {
    if (services.isEmpty()
        && returned.isEmpty()
        && project.inPlace().isEmpty()
        && listing.getProject().getImagesCount() == 0
        && volumes().isEmpty()) {
      throw refusal("the swarm has no service, image or volume of it");
    }
  }

  /** Refuses if a volume replaces a bind mount that this Compose file no longer has. */
  private void checkBindVolumes() {
    for (ServiceSpec service : services) {
      for (Mount mount : service.getTask().getContainer().getMountsList()) {
        if (mount.getSource().matches(Pattern.quote(stack.prefixed("")) + "(dir|file)-.*")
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
      for (int replica = 1; replica <= Placeholders.replicas(service); replica++) {
        names.addAll(Placeholders.anonymousVolumes(service, replica).values());
      }
    }
    return listing.getCopiesList().stream().filter(copy -> names.contains(copy.getName())).toList();
  }

  private void checkVolumes() {
    List<VolumeCopy> current =
        volumes().stream()
            .filter(copy ->
                copy.getState() == VolumeCopy.State.CURRENT
                    || copy.getState() == VolumeCopy.State.MISSING)
            .toList();
    List<String> here =
        current.stream()
            .filter(copy -> copy.getNodeId().equals(node.idText()))
            .map(VolumeCopy::getName)
            .toList();

    List<String> moves = new ArrayList<>();
    for (VolumeCopy copy : current) {
      if (copy.getState() == VolumeCopy.State.MISSING) {
        throw refusal(
            "the data of volume %s is missing; see 'swarm volume ls'".formatted(copy.getName()));
      } else if (!here.contains(copy.getName())) {
        moves.add(copy.getName());
      } else if (!copy.getNodeId().equals(node.idText())) {
        warnings.add(
            "Docker Compose does not get the other copy of volume %s, on node %s."
                .formatted(copy.getName(), copy.getNodeName()));
      }
    }
    if (!moves.isEmpty()) {
      throw refusal(
          "other nodes have its volumes %s; run 'swarm volume move %s %s', which also moves the volumes that are used with it, and try again"
              .formatted(String.join(", ", moves), moves.getFirst(), node.idText()));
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
        String home =
            nodes.stream()
                .filter(other -> ids.contains(other.idText()))
                .map(Node::name)
                .findFirst()
                .orElse(ids.getFirst());
        throw refusal(
            "the data in %s is on node %s; run the command there, or stop the project, copy the directory here, and deploy it with the constraint node.hostname==%s"
                .formatted(path.getPath(), home, node.hostname()));
      }
    }
  }

  private List<String> networks(boolean external) {
    Mapping networks = project.whole().child("networks");
    return ComposeObjectConverter.usedNetworks(project.allServices()).stream()
        .filter(key -> networks.child(key).on("external") == external)
        .map(key -> project.objectName(stack, "networks", key))
        .toList();
  }

  /** Whether Docker Compose would look for a network under another name than the swarm's. */
  private boolean isDerived(String network) {
    Mapping networks = project.whole().child("networks");
    return networks.names().stream()
        .noneMatch(key -> ComposeValues.name(stack, key, networks.child(key)).equals(network));
  }

  /**
   * Checks the overlay networks that have the name of one of the project's networks. Docker Compose
   * cannot create a network while an overlay network has its name.
   */
  private void checkNetworks() throws IOException {
    Map<String, TakeoverCluster.Overlay> overlays = cluster.overlayNetworks();
    for (String name : networks(true)) {
      if (overlays.containsKey(name) && overlays.get(name).attachable() && !isDerived(name)) {
        warnings.add(
            "To join network %s, Docker Compose needs DOCKER_HOST=unix:///var/run/swarm.sock."
                .formatted(name));
      } else if (overlays.containsKey(name)) {
        throw refusal(
            "Docker Compose cannot join the swarm's network %s; remove it from the Compose file, or name a bridge network"
                .formatted(name));
      }
    }
    for (ServiceSpec other : cluster.allServices()) {
      for (String name : networks(false)) {
        TakeoverCluster.Overlay overlay = overlays.get(name);
        if (overlay != null
            && !StackLabel.of(other.getAnnotations()).equals(stack.name())
            && other.getTask().getNetworksList().stream()
                .anyMatch(network -> network.getTarget().equals(overlay.id()))) {
          throw refusal(
              "service %s uses its network %s; eject that project first, or deploy it without the network"
                  .formatted(other.getAnnotations().getName(), name));
        }
      }
    }
  }

  /** Describes what {@link #run} does. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>(warnings);
    services.forEach(service -> notes.add(nameOf(service) + ": is stopped and removed"));
    returned.forEach(files -> notes.addAll(files.notes()));
    notes.addAll(images.warnings());
    return notes;
  }

  /**
   * Asks {@link #run} to stop and to start the project in the swarm again. Has no such effect once
   * {@code run} has begun to replace files. Thread-safe.
   */
  public void cancel() {
    cancelled = true;
  }

  private void requireNotCancelled() throws IOException {
    if (cancelled) {
      throw new IOException("the command was interrupted");
    }
  }

  /**
   * Stops and removes the stack, and keeps all volumes. After a failure, a new run continues.
   * Returns warnings.
   */
  public List<String> run() throws IOException {
    // This changes nothing, but fails early for a user who may not take the last step.
    cluster.updateProject(update().setDirectory(listing.getProject().getDirectory()).build());

    ProjectShutdown shutdown = new ProjectShutdown(project, stack, cluster);
    try {
      shutdown.stopJobs(() -> cancelled);
      requireNotCancelled();
      images.tag();
      requireNotCancelled();
      shutdown.stopServices();
      copyFiles();
    } catch (IOException | RuntimeException e) {
      throw new IOException(
          "cannot eject project %s: %s\n%s Its volumes are unchanged. Run the command again, as root if it lacked a permission."
              .formatted(stack.name(), Reason.of(e), shutdown.undo()),
          e);
    }
    try {
      return leaveDespiteInterrupt();
    } catch (IOException | RuntimeException e) {
      throw new IOException(
          "cannot finish ejecting project %s: %s\nIt is stopped. Run the command again before you start it."
              .formatted(stack.name(), Reason.of(e)),
          e);
    }
  }

  /**
   * Tries a second time after a cancellation, because Ctrl-C also kills the 'docker' command that
   * runs at that moment.
   */
  private List<String> leaveDespiteInterrupt() throws IOException {
    try {
      return leaveSwarm();
    } catch (IOException e) {
      if (!cancelled) {
        throw e;
      }
      return leaveSwarm();
    }
  }

  private List<String> leaveSwarm() throws IOException {
    if (!cluster.services().isEmpty()) {
      for (String stray : strays) {
        cluster.docker(List.of("rm", "--force", stray));
      }
      placeholders.replace(services, images);
      cluster.removeStack();
    }
    // Docker Compose changes the files and tags from now on, so a later deploy must use them.
    project
        .inPlace()
        .orElse(InPlaceFiles.at(project.loader().folder(), node))
        .store(listing.getProject(), cluster::updateProject);
    for (ReturnedFiles files : returned) {
      files.removeReceipt();
    }
    cluster.updateProject(update().setForgetImages(true).setForgetPaths(true).build());
    List<String> retired = TakeoverVolumes.retire(cluster, local);
    ComposeContainers.awaitRemoval(cluster, networks(false));
    HeldNameRelease.await(cluster::volumes, cluster::pause);
    return retired;
  }

  private UpdateProjectRequest.Builder update() {
    return UpdateProjectRequest.newBuilder().setStack(stack.name());
  }

  private void copyFiles() throws IOException {
    try {
      for (ReturnedFiles files : returned) {
        requireNotCancelled();
        files.download();
      }
      requireNotCancelled();
      for (ReturnedFiles files : returned) {
        files.install();
      }
    } finally {
      for (ReturnedFiles files : returned) {
        files.discard();
      }
    }
  }

  private String nameOf(ServiceSpec service) {
    return stack.descope(service.getAnnotations().getName());
  }

  private ComposeError refusal(String reason) {
    return new ComposeError(
        Printable.of("cannot eject project %s: %s".formatted(stack.name(), reason)));
  }
}
