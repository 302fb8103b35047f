package dev.swarm.compose.project;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.ComposeMountConverter;
import dev.swarm.compose.file.ComposePathResolver;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.local.ClientNode;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The mounts that {@code swarm compose run --volume} adds to a job. The user expects a path's files
 * on the client, so the job runs on the client's node, or is refused.
 */
public final class JobMounts {
  /** The remedy if a job cannot run where the client's files are. */
  public static final String ALTERNATIVE =
      "Run the command on the node that has the service's data, pass the files through standard"
          + " input or output, or mount a named volume and use 'swarm volume import' or 'swarm"
          + " volume export'";

  private static final Pattern SYNTAX = Pattern.compile("(?:([^:]+):)?(/[^:]*)(?::([^:]+))?");
  private static final Set<String> OPTIONS =
      Set.of("ro", "rw", "nocopy", "z", "Z", "cached", "delegated", "consistent");

  private final ComposeProject project;
  private final StackNamespace stack;
  private final ProjectCluster cluster;
  private final Optional<String> localNode;
  private final List<Mount> mounts = new ArrayList<>();
  private final List<Path> localPaths = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** {@code localNode} is the ID of the node on which the client runs. */
  public JobMounts(ComposeProject project, ProjectCluster cluster, Optional<String> localNode) {
    this.project = project;
    stack = project.namespace();
    this.cluster = cluster;
    this.localNode = localNode;
  }

  /**
   * Checks and adds {@code [SOURCE:]TARGET[:OPTIONS]}. A relative source is in {@code directory}.
   */
  public void add(String text, Path directory) throws IOException {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      throw error(text, "write [SOURCE:]TARGET[:ro], with an absolute target");
    }
    String source = Objects.requireNonNullElse(parts.group(1), "");
    List<String> options = List.of(Objects.requireNonNullElse(parts.group(3), "rw").split(",", -1));
    if (!OPTIONS.containsAll(options)) {
      throw error(text, "an option is not supported; use ro, rw or nocopy");
    }
    if (options.contains("z") || options.contains("Z")) {
      warnings.add(text + ": a swarm does not relabel mounts for SELinux");
    }
    Mount.Builder mount =
        source.matches("[./~].*")
            ? bind(source, directory, options.contains("ro"))
            : volume(source);
    if (options.contains("nocopy") && mount.getType() == Mount.Type.VOLUME) {
      mount.getVolumeOptionsBuilder().setNocopy(true);
    }
    mounts.add(mount.setTarget(parts.group(2)).setReadonly(options.contains("ro")).build());
  }

  private Mount.Builder bind(String source, Path directory, boolean readOnly) throws IOException {
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.BIND);
    Path path =
        ComposePathResolver.resolve(
                directory.toAbsolutePath(),
                YamlValue.Scalar.text(project.tree().position(), source))
            .normalize();
    checkCopies(source, path);
    if (localNode.isPresent()) {
      localPaths.add(path);
      return mount.setSource(path.toString());
    }
    if (!source.startsWith("/")
        || path.startsWith(project.loader().folder())
        || !(readOnly || source.endsWith(".sock"))) {
      throw error(
          source,
          "this machine is not a node with a current daemon, so the job cannot reach its files. "
              + ALTERNATIVE);
    }
    warnings.add(source + " is a path on the job's node; nothing is sent");
    return mount.setSource(source);
  }

  /**
   * Rejects a path that the project has copied to a volume, and warns about one that overlaps with
   * such a path. The job would see the local files, without what the tasks have written.
   */
  private void checkCopies(String source, Path path) throws IOException {
    ListVolumesResponse listing = cluster.volumes();
    if (listing.getProject().hasDirectory()) {
      return;
    }
    Set<String> existing =
        listing.getCopiesList().stream().map(VolumeCopy::getName).collect(Collectors.toSet());
    LocalBinds binds = new ProjectTranslator(project, stack).binds().local();
    for (Path copied : binds.volumes().keySet()) {
      String volume = binds.volumeName(copied);
      if (!existing.contains(volume)) {
        continue;
      }
      if (copied.equals(path)) {
        throw error(
            source,
            "the project keeps these files in volume %s. Mount that volume by its name, or choose another directory"
                .formatted(volume));
      }
      if (copied.startsWith(path) || path.startsWith(copied)) {
        warnings.add(
            "%s has only the local files; the tasks' version of %s is in volume %s"
                .formatted(source, binds.shown(copied), volume));
      }
    }
  }

  /** As in Docker Compose, a name that the project does not declare is the volume's full name. */
  private Mount.Builder volume(String name) {
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME).setSource(name);
    if (name.isEmpty()) {
      return mount;
    }
    if (!name.matches("\\w[\\w.-]*")) {
      throw error(name, "it is not a volume's name; begin a path with ./ or /");
    }
    if (project.whole().child("volumes").has(name)) {
      return withKind(declared(name));
    }
    Mount.Builder undeclared = withKind(mount);
    if (undeclared.getType() == Mount.Type.VOLUME) {
      undeclared.getVolumeOptionsBuilder().putLabels(ProjectLabels.UNDECLARED, "true");
    }
    return undeclared;
  }

  private Mount.Builder declared(String name) {
    Mapping empty = Mapping.empty(project.tree().position());
    ComposeProject withAllVolumes =
        project.withTree(project.tree().with("volumes", project.whole().child("volumes")));
    ContainerSpec.Builder container = ContainerSpec.newBuilder();
    new ComposeMountConverter(withAllVolumes, stack)
        .addMounts(empty.plus("volumes", empty.with("source", name)), container);
    return container.getMounts(0).toBuilder();
  }

  /**
   * Mounts a volume in the same way as a deployed service does. Without such a service, a local
   * volume is labelled as having a single copy, unless its mount already chooses a kind.
   */
  private Mount.Builder withKind(Mount.Builder mount) {
    Optional<Mount> deployed =
        cluster.services().stream()
            .flatMap(service -> service.getTask().getContainer().getMountsList().stream())
            .filter(other -> other.getSource().equals(mount.getSource()))
            .findFirst();
    if (mount.getType() == Mount.Type.CLUSTER
        || deployed.filter(other -> other.getType() == Mount.Type.CLUSTER).isPresent()) {
      mount.setType(Mount.Type.CLUSTER).clearVolumeOptions();
    } else if (deployed.isPresent()) {
      mount.setVolumeOptions(
          deployed.get().getVolumeOptions().toBuilder()
              .clearSubpath()
              .removeLabels(ProjectLabels.FILE));
    } else if (Storage.isLocal(mount.build())
        && !mount.getVolumeOptions().containsLabels(VolumeKind.LABEL)) {
      mount.getVolumeOptionsBuilder().putLabels(VolumeKind.LABEL, VolumeKind.SINGLE.text());
    }
    return mount;
  }

  public List<String> warnings() {
    return warnings;
  }

  /** Whether the job must run on the client's node. */
  public boolean isLocal() {
    return !localPaths.isEmpty();
  }

  /** Replaces the job's mounts at the same targets, and creates missing local directories. */
  public void applyTo(ServiceSpec.Builder job) throws IOException {
    mounts.forEach(mount -> replace(job.getTaskBuilder().getContainerBuilder(), mount));
    if (!isLocal()) {
      return;
    }
    String node = localNode.orElseThrow();
    requireDataOn(node, job.build());
    job.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==" + node);
    for (Path path : localPaths) {
      if (Files.notExists(path)) {
        Files.createDirectories(path);
      }
    }
  }

  private static void replace(ContainerSpec.Builder container, Mount mount) {
    String target = asDirectory(mount.getTarget());
    ContainerSpec old = container.build();
    // A read-only directory is deployed as a tmpfs, with a config or secret for each file.
    // Replacing that mount must also remove those files.
    boolean replaces =
        old.getMountsList().stream()
            .anyMatch(other -> asDirectory(other.getTarget()).equals(target));
    Predicate<String> keepsFile =
        path ->
            replaces ? !asDirectory(path).startsWith(target) : !asDirectory(path).equals(target);
    container.clearMounts().clearConfigs().clearSecrets();
    old.getMountsList().stream()
        .filter(other -> !asDirectory(other.getTarget()).equals(target))
        .forEach(container::addMounts);
    old.getConfigsList().stream()
        .filter(config -> keepsFile.test(config.getFile().getName()))
        .forEach(container::addConfigs);
    old.getSecretsList().stream()
        .filter(secret -> keepsFile.test(secret.getFile().getName()))
        .forEach(container::addSecrets);
    container.addMounts(mount);
  }

  private static String asDirectory(String path) {
    return path.endsWith("/") ? path : path + "/";
  }

  private void requireDataOn(String node, ServiceSpec job) throws IOException {
    String path = localPaths.getFirst().toString();
    if (!job.getAnnotations().getLabelsOrDefault(ProjectLabels.NODE, node).equals(node)) {
      throw error(path, "the project's directory is on another node. " + ALTERNATIVE);
    }
    List<VolumeCopy> all = cluster.volumes().getCopiesList();
    for (Mount mount : job.getTask().getContainer().getMountsList()) {
      List<VolumeCopy> copies =
          all.stream()
              .filter(copy ->
                  mount.getType() == Mount.Type.VOLUME && copy.getName().equals(mount.getSource()))
              .filter(copy ->
                  copy.getState() == VolumeCopy.State.CURRENT
                      || copy.getState() == VolumeCopy.State.UNUSED)
              .toList();
      if (!copies.isEmpty() && copies.stream().noneMatch(copy -> copy.getNodeId().equals(node))) {
        throw error(
            path,
            "the job also needs volume %s, which is on node %s. %s"
                .formatted(mount.getSource(), copies.getFirst().getNodeName(), ALTERNATIVE));
      }
    }
  }

  private static ComposeError error(String source, String cause) {
    return new ComposeError("cannot mount " + source + ": " + cause);
  }

  /** Returns the ID of the node on which the client runs, if any. */
  public static Optional<String> clientNode(ProjectCluster cluster) throws IOException {
    return ClientNode.find(cluster.volumes(), cluster.nodes()).map(Node::idText);
  }
}
