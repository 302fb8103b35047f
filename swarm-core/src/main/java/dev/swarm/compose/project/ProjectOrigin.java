package dev.swarm.compose.project;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.ComposeObjectConverter;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.local.ClientNode;
import dev.swarm.compose.mount.AdoptedContainer;
import dev.swarm.compose.mount.AnonymousVolumes;
import dev.swarm.compose.mount.Inspected;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.ComposeContainer;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides what a deploy starts from: the directory that has the project's data, and the containers
 * of Docker Compose that it takes over.
 */
public final class ProjectOrigin {
  private final ComposeProject project;
  private final StackNamespace stack;
  private final ListVolumesResponse listing;
  private final Optional<Node> client;
  private final boolean deployed;
  private final List<String> warnings = new ArrayList<>();
  private Optional<InPlaceFiles> inPlace;
  private List<AdoptedContainer> containers = List.of();

  ProjectOrigin(
      ComposeProject project,
      StackNamespace stack,
      ListVolumesResponse listing,
      List<Node> nodes,
      boolean deployed,
      ProjectMode mode,
      ProjectCluster cluster)
      throws IOException {
    this.project = project;
    this.stack = stack;
    this.listing = listing;
    this.deployed = deployed;
    client = ClientNode.find(listing, nodes);
    inPlace = InPlaceFiles.stored(project.loader().folder(), listing, nodes);
    // Beside a deployed project, 'docker compose up' fails because the node reserves the
    // containers' names. It can leave containers that never ran, which do not count.
    List<ComposeContainer> used =
        listing.getComposeContainersList().stream()
            .filter(container -> !(deployed && container.getNeverStarted()))
            .toList();
    Optional<ComposeContainer> obstacle =
        used.stream()
            .filter(this::blocksDeploy)
            .max(Comparator.comparing(ComposeContainer::getRunning));

    if (mode == ProjectMode.ADOPT && (!used.isEmpty() || inPlace.isEmpty())) {
      adopt(ClientNode.require(listing, nodes, "adopt the project"), cluster);
    } else if (obstacle.isPresent() && mode != ProjectMode.PREVIEW) {
      throw project.services().at(obstacle.get().getService()).error(explain(obstacle.get()));
    } else if (obstacle.isPresent()) {
      warnings.add(explain(obstacle.get()));
      if (client.map(Node::name).equals(obstacle.map(ComposeContainer::getNodeName))) {
        adopt(client.orElseThrow(), cluster);
      }
    } else if (mode == ProjectMode.IN_PLACE) {
      keepInPlace(nodes);
    }
    if (containers.isEmpty() && obstacle.isEmpty()) {
      used.stream()
          .filter(container -> project.services().has(container.getService()))
          .forEach(this::warnOfStopped);
    }
    inPlace.ifPresent(files -> files.requirePresent(client));
  }

  public ComposeProject project() {
    return project.withInPlace(inPlace);
  }

  public ListVolumesResponse listing() {
    return listing;
  }

  /** Returns the node on which the client runs. */
  public Optional<Node> client() {
    return client;
  }

  /** Returns all containers that an adoption removes, sorted by service and number. */
  public List<AdoptedContainer> containers() {
    return containers;
  }

  /** Returns the containers that tasks replace. */
  public List<AdoptedContainer> replaced() {
    return containers.stream()
        .filter(each -> !each.isOneOff() && project.selection().all().contains(each.service()))
        .toList();
  }

  List<String> warnings() {
    return warnings;
  }

  /**
   * Gives a service the labels that keep it on the project's node. {@code old} is its deployed
   * spec.
   */
  void placeOnNode(ServiceSpec.Builder service, Optional<ServiceSpec> old) {
    ServiceSpec spec = service.build();
    Annotations.Builder annotations = service.getAnnotationsBuilder();
    old.map(deployed -> deployed.getAnnotations().getLabelsMap().get(ProjectLabels.NODE))
        .ifPresent(node -> annotations.putLabels(ProjectLabels.NODE, node));
    if (inPlace.isEmpty()) {
      return;
    }
    InPlaceFiles files = inPlace.get();
    List<Mount> mounts = spec.getTask().getContainer().getMountsList();
    boolean adoptsData =
        !containers.isEmpty()
            && mounts.stream().anyMatch(mount -> mount.getType() != Mount.Type.TMPFS);
    // A service that an earlier version has placed elsewhere stays there.
    boolean stays =
        MachineUse.by(spec)
            && (old.isEmpty() || old.get().getAnnotations().containsLabels(ProjectLabels.ON_NODE))
            && mounts.stream().noneMatch(mount -> isElsewhere(mount, files.nodeId()));
    if (stays) {
      annotations.putLabels(ProjectLabels.ON_NODE, files.path());
    }
    if (stays || adoptsData || mounts.stream().anyMatch(files::isSourceOf)) {
      annotations.putLabels(ProjectLabels.NODE, files.nodeId());
    }
  }

  private boolean isElsewhere(Mount mount, String nodeId) {
    List<String> nodes =
        listing.getCopiesList().stream()
            .filter(copy ->
                copy.getName().equals(mount.getSource())
                    && copy.getState() == VolumeCopy.State.CURRENT)
            .map(VolumeCopy::getNodeId)
            .toList();
    return !nodes.isEmpty() && !nodes.contains(nodeId);
  }

  private void adopt(Node node, ProjectCluster cluster) throws IOException {
    List<ComposeContainer> all = listing.getComposeContainersList();
    if (all.isEmpty()) {
      throw cannotAdopt(
          listing.getWarningsCount() > 0
              ? listing.getWarnings(0)
              : "Docker Compose has no container of it. If the project has another name there, pass"
                  + " --project-name; to use this directory's files without containers, pass"
                  + " --in-place");
    }
    for (ComposeContainer container : all) {
      if (!container.getNodeName().equals(node.name())) {
        throw cannotAdopt(
            "Docker Compose has %s; run the command on that node, or remove the container"
                .formatted(describe(container)));
      }
    }
    inPlace = inPlace.filter(InPlaceFiles::isHere);
    // Only an interrupted adoption leaves both services and stopped containers on the same files.
    if (deployed && (inPlace.isEmpty() || all.stream().anyMatch(ComposeContainer::getRunning))) {
      throw cannotAdopt(
          "the swarm runs it too. To keep Docker Compose's version, run 'swarm compose down' first;"
              + " to keep the swarm's, run 'docker compose rm --stop'");
    }
    if (inPlace.isEmpty()) {
      inPlace = Optional.of(InPlaceFiles.at(project.loader().folder(), node));
    }
    containers =
        Inspected.all(cluster, "container", all.stream().map(ComposeContainer::getId).toList())
            .stream()
            .map(AdoptedContainer::new)
            .sorted(
                Comparator.comparing(AdoptedContainer::service)
                    .thenComparingInt(AdoptedContainer::number))
            .toList();
  }

  public ComposeError cannotAdopt(String reason) {
    return new ComposeError(
        Printable.of("cannot adopt project %s: %s".formatted(stack.name(), reason)));
  }

  private void keepInPlace(List<Node> nodes) {
    if (inPlace.isPresent()) {
      InPlaceFiles files = inPlace.get();
      if (!files.isHere()) {
        warnings.add(
            "The project's files stay in %s. To use this directory instead, run 'swarm compose down --forget' first."
                .formatted(files.location()));
      }
      return;
    }
    Node node = ClientNode.require(listing, nodes, "keep the project's files in place");
    LocalBinds copied = copiedBinds();
    copied
        .volumes()
        .forEach((source, position) -> {
          if (volumeNames().contains(copied.volumeName(source))) {
            throw position.error(
                "cannot keep %s in place: its data is in volume %s; run 'swarm compose eject' to copy it back, or remove the volume if it is obsolete"
                    .formatted(copied.shown(source), copied.volumeName(source)));
          }
        });
    inPlace = Optional.of(InPlaceFiles.at(project.loader().folder(), node));
  }

  private LocalBinds copiedBinds() {
    return new LocalBinds(project, stack, Set.of(), volumeNames());
  }

  private Set<String> volumeNames() {
    return listing.getCopiesList().stream().map(VolumeCopy::getName).collect(Collectors.toSet());
  }

  /** Whether tasks would collide with the container, or start without its data. */
  private boolean blocksDeploy(ComposeContainer container) {
    Mapping networks = project.tree().child("networks");
    if (container.getRunning()) {
      return true;
    }
    for (String key : ComposeObjectConverter.usedNetworks(project.services())) {
      if (!networks.child(key).on("external")
          && container.getNetworksList().contains(project.objectName(stack, "networks", key))) {
        return true;
      }
    }
    if (!deployed
        && container.getVolumesList().stream()
            .anyMatch(name -> AnonymousVolumes.isAnonymous(stack, name))) {
      return true;
    }
    return hasStrandedData(container);
  }

  /** Whether the container has a directory that this client would not copy to its new volume. */
  private boolean hasStrandedData(ComposeContainer container) {
    LocalBinds local = copiedBinds();
    for (Mapping mount : project.services().child(container.getService()).mappings("volumes")) {
      String onNode = container.getBindsOrDefault(mount.text("target").orElseThrow(), "");
      Path source = local.source(mount).orElse(null);
      if (source == null || onNode.isEmpty()) {
        continue;
      }
      boolean getsNewVolume =
          local.volumes().containsKey(source) && !volumeNames().contains(local.volumeName(source));
      if (getsNewVolume && (!source.toString().equals(onNode) || Files.notExists(source))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Warns of a stopped container with data. A node blocks Docker Compose by reserving its
   * containers' names, but cannot reserve a name that a container already has.
   */
  private void warnOfStopped(ComposeContainer container) {
    if (container.getVolumesCount() + container.getBindsCount() > 0) {
      warnings.add(
          "Docker Compose can start the stopped %s on the tasks' data; remove it with 'docker compose rm'."
              .formatted(describe(container)));
    }
  }

  private String explain(ComposeContainer container) {
    if (deployed && container.getRunning()) {
      return "Docker Compose runs %s beside the swarm's tasks; to keep the swarm's version, run 'docker compose rm --stop' on that node"
          .formatted(describe(container));
    }
    return "Docker Compose still %s %s; to take the project over with its data, run 'swarm compose up --adopt' in its directory on that node"
        .formatted(container.getRunning() ? "runs" : "has the stopped", describe(container));
  }

  private static String describe(ComposeContainer container) {
    return Printable.of(
        "container %s on node %s".formatted(container.getName(), container.getNodeName()));
  }
}
