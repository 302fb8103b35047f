package dev.swarm.compose.sync;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.ComposeClusterVolumes;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.local.LocalCommands;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.model.wire.ReplacedVolume;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackSpec;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the volumes of a project's writable sources, and rejects a deploy that would miss data. */
public final class ProjectVolumes {
  private final ComposeProject project;
  private final StackNamespace stack;
  private final LocalBinds local;
  private final ListVolumesResponse listing;
  private final List<String> notes = new ArrayList<>();
  private final List<SourceVolume> created = new ArrayList<>();
  private final List<SourceVolume> existing = new ArrayList<>();

  public ProjectVolumes(
      ComposeProject project,
      StackNamespace stack,
      LocalBinds local,
      ListVolumesResponse listing,
      Collection<ServiceSpec> deployed) {
    this.project = project;
    this.stack = stack;
    this.local = local;
    this.listing = listing;
    deployed.forEach(this::checkDeployed);
    List<String> clusterVolumes = new ComposeClusterVolumes(project.tree()).mounted();
    for (String key : project.tree().child("volumes").names()) {
      if (clusterVolumes.contains(key)) {
        notes.add(
            "%s: cluster volume %s"
                .formatted(
                    key,
                    ComposeValues.name(stack, key, project.tree().child("volumes").child(key))));
      } else {
        checkNamed(key);
      }
    }
  }

  /** Compares the sources that the stack mounts with their volumes. */
  public void plan(
      StackSpec spec,
      ProjectOptions options,
      ProjectCluster cluster,
      Predicate<String> receivesEdits,
      Consumer<SourceVolume> beforeEdits)
      throws IOException {
    Set<String> mounted =
        spec.getServicesList().stream()
            .flatMap(service -> service.getSpec().getTask().getContainer().getMountsList().stream())
            .map(Mount::getSource)
            .collect(Collectors.toSet());
    local.requireInVolumes(options, mounted);
    for (Path path : options.replace()) {
      if (!local.volumes().containsKey(path) || !mounted.contains(local.volumeName(path))) {
        throw new ComposeError(
            "cannot replace %s: it is not the source of a writable bind mount that is copied to a volume"
                .formatted(local.shown(path)));
      }
    }
    for (Path source : local.volumes().keySet()) {
      if (!mounted.contains(local.volumeName(source))) {
        continue;
      }
      SourceVolume volume = new SourceVolume(source, local, options, cluster);
      if (isNew(source)) {
        checkNested(volume, options);
        volume.planCreation();
        created.add(volume);
      } else if (options.replace().contains(source)) {
        volume.planReplacement(nextReplacement(volume));
        existing.add(volume);
      } else {
        beforeEdits.accept(volume);
        volume.planEdits(receivesEdits.test(volume.name()));
        existing.add(volume);
      }
      notes.add(note(volume));
    }
  }

  private int nextReplacement(SourceVolume volume) {
    int number = 1;
    while (!nodesWith(ReplacedVolume.name(volume.name(), number)).isEmpty()) {
      number++;
    }
    return number;
  }

  /** Checks that no program uses either side of any replacement, before the first one is made. */
  public void requireReplaceable() {
    for (SourceVolume volume : existing.stream().filter(SourceVolume::isReplaced).toList()) {
      if (listing.getCopiesList().stream()
          .anyMatch(copy -> copy.getName().equals(volume.name()) && copy.getInUse())) {
        throw volume.error(
            "cannot replace volume %s while a task uses it; run 'swarm compose stop' first"
                .formatted(volume.name()));
      }
      requireUnused(volume);
    }
  }

  public String note(SourceVolume volume) {
    List<String> nodes = nodesWith(volume.name());
    List<String> facts = new ArrayList<>();
    if (!nodes.isEmpty()) {
      facts.add("exists on " + String.join(", ", nodes));
    }
    volume.note().ifPresent(facts::add);
    return "%s: volume %s, %s"
        .formatted(local.shown(volume.source()), volume.name(), String.join("; ", facts));
  }

  public List<String> notes() {
    return notes;
  }

  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(listing.getWarningsList());
    Stream.concat(created.stream(), existing.stream())
        .forEach(volume -> warnings.addAll(volume.warnings()));
    local.formerVolumes().forEach((source, volume) -> warnings.add(describeFormer(source, volume)));
    return warnings;
  }

  /**
   * Returns a warning for each new cluster volume that has the name of a local volume that no
   * service uses, such as one of Docker Compose. The cluster volume starts without that data. For
   * data that tasks wrote, the managers' {@code DataGate} makes this check.
   */
  public List<String> hiddenCopies(StackPlan plan) {
    return plan.getObjectsList().stream()
        .filter(step -> step.getKind() == DeployStep.Kind.VOLUME)
        .flatMap(step ->
            listing.getCopiesList().stream()
                .filter(
                    copy -> copy.getName().equals(step.getName()) && copy.getServicesCount() == 0))
        .map(copy ->
            "the new cluster volume %s starts empty, without the data of the local volume with that name on node %s"
                .formatted(copy.getName(), copy.getNodeName()))
        .toList();
  }

  private String describeFormer(Path source, String volume) {
    String instead =
        local.staysInPlace(source)
            ? "it stays in place, so tasks get the node's files"
            : "it is read-only, so tasks get the local files";
    return "%s: %s and not what they wrote to volume %s; remove that volume if it is obsolete"
        .formatted(local.shown(source), instead, volume);
  }

  /** Returns the sources whose volumes do not exist yet. */
  public List<SourceVolume> created() {
    return created;
  }

  /** Returns the sources whose volumes exist, whether or not they have local edits. */
  public List<SourceVolume> existing() {
    return existing;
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

  /**
   * Rejects a deploy that would replace a writable bind mount with a new volume. After {@code stack
   * deploy}, a relative bind has its data on the task's node, and the volume would lack it.
   */
  private void checkDeployed(ServiceSpec deployed) {
    String name = deployed.getAnnotations().getName();
    for (Mapping mount : project.services().child(stack.descope(name)).mappings("volumes")) {
      for (Mount old : deployed.getTask().getContainer().getMountsList()) {
        if (old.getType() == Mount.Type.BIND
            && !old.getReadonly()
            && Path.of(old.getTarget()).equals(Path.of(mount.text("target").orElseThrow()))
            && local.source(mount).filter(this::getsNewVolume).isPresent()) {
          throw mount
              .position()
              .error(
                  "service %s has its data in %s on its node; deploy once from that directory with --in-place"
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

  private void checkNested(SourceVolume inner, ProjectOptions options) {
    for (Path outer : local.volumes().keySet()) {
      if (inner.source().startsWith(outer)
          && !isNew(outer)
          && !options.send().contains(inner.source())) {
        throw inner.error(
            "its new volume would hide what tasks wrote at that path in volume %1$s; save it with 'swarm compose cp', then pass --send %2$s"
                .formatted(local.volumeName(outer), local.shown(inner.source())));
      }
    }
  }

  /**
   * Rejects a source that a container on the client's machine mounts, because a copy of a running
   * database would be corrupt.
   */
  public void requireUnused(SourceVolume volume) {
    if (Files.notExists(volume.source())) {
      return;
    }
    List<String> lines = new ArrayList<>();
    try {
      LocalCommands.docker(
          List.of("ps", "--no-trunc", "--format={{.Names}},{{.Mounts}},"), lines::add);
    } catch (IOException e) {
      return; // without an engine, no container uses the source
    }
    for (String line : lines) {
      if (line.contains("," + volume.source() + ",")
          || line.contains(",/host_mnt" + volume.source() + ",")) {
        throw volume.error(
            "cannot copy %s while container %s on this machine uses it; stop the container first"
                .formatted(local.shown(volume.source()), line.substring(0, line.indexOf(','))));
      }
    }
  }
}
