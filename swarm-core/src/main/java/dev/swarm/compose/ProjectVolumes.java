package dev.swarm.compose;

import dev.swarm.compose.YamlValue.Mapping;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.text.Printable;
import dev.swarm.v1.ComposeContainer;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Decides which volumes of a project get a local directory's files, and rejects a deploy that would
 * miss data.
 */
final class ProjectVolumes {
  private final ComposeProject project;
  private final StackNamespace stack;
  private final LocalBinds local;
  private final ListVolumesResponse listing;
  private final List<String> notes = new ArrayList<>();
  private final List<Path> seeds = new ArrayList<>();

  ProjectVolumes(
      ComposeProject project, StackNamespace stack, ProjectBinds binds, ProjectCluster cluster)
      throws IOException {
    this.project = project;
    this.stack = stack;
    local = binds.local();
    listing = cluster.volumes();
    notes.addAll(listing.getWarningsList());
    listing.getComposeContainersList().stream()
        .sorted(Comparator.comparing(ComposeContainer::getRunning).reversed())
        .forEach(this::checkContainer);
    cluster.services().forEach(this::checkDeployed);
    project.tree().child("volumes").names().forEach(this::checkNamed);
    for (Path directory : binds.volumes()) {
      notes.add(
          "%s: volume %s, %s"
              .formatted(
                  local.shown(directory), local.volumeName(directory), decide(directory, cluster)));
    }
  }

  List<String> notes() {
    return notes;
  }

  /** Returns the directories to import. */
  List<Path> seeds() {
    return seeds;
  }

  private List<String> nodesWith(String volume) {
    return listing.getCopiesList().stream()
        .filter(copy -> copy.getName().equals(volume))
        .map(VolumeCopy::getNodeName)
        .toList();
  }

  private boolean isNew(Path directory) {
    return nodesWith(local.volumeName(directory)).isEmpty();
  }

  private void checkContainer(ComposeContainer container) {
    Mapping services = project.services();
    String which =
        Printable.of(
            "container %s on node %s".formatted(container.getName(), container.getNodeName()));
    SourcePosition position = services.at(container.getService());
    String remedy = "run 'docker compose down' on that node, which keeps the volumes";
    List<String> stranded =
        listing.getComposeContainersList().stream().flatMap(this::strandedData).distinct().toList();
    if (!stranded.isEmpty()) {
      remedy +=
          ". Then deploy once from the project's directory on that node, to copy the data in "
              + Printable.of(String.join(", ", stranded));
    }
    if (container.getRunning()) {
      throw position.error("Docker Compose still runs " + which + "; " + remedy);
    }
    Mapping networks = project.tree().child("networks");
    // The engine cannot create an overlay network while it has Compose's bridge of that name.
    boolean blocksNetwork =
        ComposeObjectConverter.usedNetworks(services).stream()
            .filter(name -> !networks.child(name).on("external"))
            .anyMatch(
                name ->
                    container
                        .getNetworksList()
                        .contains(ComposeValues.name(stack, name, networks.child(name))));
    if (blocksNetwork || !stranded.isEmpty()) {
      throw position.error("Docker Compose still has the stopped " + which + "; " + remedy);
    }
  }

  /**
   * Returns the container's host directories that this client would not copy to their new volumes.
   */
  private Stream<String> strandedData(ComposeContainer container) {
    return project.services().child(container.getService()).mappings("volumes").stream()
        .flatMap(
            mount -> {
              String onNode = container.getBindsOrDefault(mount.text("target").orElseThrow(), "");
              return local
                  .source(mount)
                  .filter(path -> !onNode.isEmpty() && getsNewVolume(path))
                  .filter(path -> !path.toString().equals(onNode) || Files.notExists(path))
                  .map(path -> onNode)
                  .stream();
            });
  }

  /** After {@code stack deploy}, the data of a relative bind is on the task's node. */
  private void checkDeployed(ServiceSpec deployed) {
    String name = deployed.getAnnotations().getName();
    for (Mapping mount : project.services().child(stack.descope(name)).mappings("volumes")) {
      for (Mount old : deployed.getTask().getContainer().getMountsList()) {
        if (old.getType() == Mount.Type.BIND
            && !old.getReadonly()
            && Path.of(old.getTarget()).equals(Path.of(mount.text("target").orElseThrow()))
            && local.source(mount).filter(this::getsNewVolume).isPresent()) {
          throw mount
              .place()
              .error(
                  "service %s has its data in %s on its node; remove the service, and deploy once from that node to copy the data"
                      .formatted(name, old.getSource()));
        }
      }
    }
  }

  private boolean getsNewVolume(Path source) {
    return local.volumes().containsKey(source) && isNew(source);
  }

  private void checkNamed(String key) {
    Mapping volume = project.tree().child("volumes").child(key);
    String name = ComposeValues.name(stack, key, volume);
    List<String> nodes = nodesWith(name);
    if (nodes.isEmpty() && volume.on("external") && listing.getWarningsCount() == 0) {
      throw volume
          .at("external")
          .error("no node has the volume " + name + "; create or import it, or remove this key");
    }
    notes.add(
        "%s: volume %s, %s"
            .formatted(
                key,
                name,
                nodes.isEmpty() ? "new and empty" : "exists on " + String.join(", ", nodes)));
  }

  private String decide(Path directory, ProjectCluster cluster) throws IOException {
    if (!isNew(directory)) {
      return "exists on "
          + String.join(", ", nodesWith(local.volumeName(directory)))
          + (Files.notExists(directory)
              ? ""
              : "; local edits are not sent (a directory with \":ro\" is sent each time)");
    }
    SourcePosition position = position(directory);
    for (Path outer : local.volumes().keySet()) {
      if (directory.startsWith(outer) && !isNew(outer)) {
        notes.add(
            "%s: its new volume hides any files that volume %s has at that path"
                .formatted(local.shown(directory), local.volumeName(outer)));
      }
    }
    if (Files.notExists(directory)) {
      return "new and empty";
    }
    LongSummaryStatistics files = new LongSummaryStatistics();
    try {
      measure(directory, files);
    } catch (IOException | UncheckedIOException e) {
      throw position.error(LocalCommands.unreadable(e));
    }
    if (cluster.mayImport()) {
      seeds.add(directory); // an empty directory still gives the volume its owner and mode
    } else if (files.getSum() > 0) {
      throw position.error(
          "only an admin can copy files to the new volume %s; have an admin deploy the project once, or add \":ro\""
              .formatted(local.volumeName(directory)));
    } else {
      return "new and empty";
    }
    return "new; filled once from this directory (%d KiB)"
        .formatted(Math.ceilDiv(files.getSum(), 1024));
  }

  SourcePosition position(Path directory) {
    return Objects.requireNonNull(local.volumes().get(directory));
  }

  private void measure(Path directory, LongSummaryStatistics files) throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      for (Path child : children.filter(each -> !local.volumes().containsKey(each)).toList()) {
        if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
          measure(child, files);
        } else if (Files.isRegularFile(child, LinkOption.NOFOLLOW_LINKS)) {
          child.getFileSystem().provider().checkAccess(child, AccessMode.READ);
          files.accept(Files.size(child));
        }
      }
    }
  }
}
