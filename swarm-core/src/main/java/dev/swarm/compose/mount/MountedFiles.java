package dev.swarm.compose.mount;

import dev.swarm.compose.file.ComposeObjectConverter;
import dev.swarm.compose.file.ComposePathResolver;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.ComposeStackConverter;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.FileTarget;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Replaces the read-only files of one deployed service with their present versions. The deployed
 * spec decides what is mounted; the Compose file only says where the sources are.
 */
public final class MountedFiles {
  private static final int DIRECTORY_MODE = 0755;

  private final ComposeProject project;
  private final StackNamespace stack;
  private final LocalBinds local;
  private final KeptFiles kept;
  private final String name;
  private final Mapping service;
  private final TaskSpec.Builder task;
  private final StackSpec.Builder objects = StackSpec.newBuilder();
  private final List<ProjectBinds.Embedded> embedded = new ArrayList<>();
  private final List<Path> stale = new ArrayList<>();

  public MountedFiles(
      ComposeProject project,
      StackNamespace stack,
      LocalBinds local,
      ServiceSpec deployed,
      KeptFiles kept) {
    this.project = project;
    this.kept = kept;
    this.stack = stack;
    this.local = local;
    name = stack.descope(deployed.getAnnotations().getName());
    service = project.allServices().child(name);
    task = deployed.getTask().toBuilder();
    readDeclared(
        "configs",
        TaskFiles.configs(task).stream()
            .filter(ConfigReference::hasFile)
            .map(ConfigReference::getConfigName)
            .toList());
    readDeclared(
        "secrets", TaskFiles.secrets(task).stream().map(SecretReference::getSecretName).toList());
    for (Mapping mount : service.mappings("volumes")) {
      // A missing source keeps its deployed files, because a clone lacks the files that git
      // ignores.
      local
          .source(mount)
          .filter(source ->
              task.hasContainer() && Files.exists(source) && !local.volumes().containsKey(source))
          .ifPresent(source -> refresh(mount, source));
    }
    kept.running().forEach(this::keepVersion);
  }

  private void keepVersion(ProjectFile file) {
    TaskFiles.editSecrets(task).stream()
        .filter(each -> file.secret() && each.getSecretName().equals(file.object()))
        .forEach(each -> each.setSecretId(file.id()));
    TaskFiles.editConfigs(task).stream()
        .filter(each -> !file.secret() && each.getConfigName().equals(file.object()))
        .forEach(each -> each.setConfigId(file.id()));
  }

  /** Returns the new task spec, whose references to {@link #objects} still need their IDs. */
  public TaskSpec task() {
    return task.build();
  }

  /** Returns the secrets and configs to store. */
  public StackSpec objects() {
    return objects.build();
  }

  public KeptFiles kept() {
    return kept;
  }

  public List<ProjectBinds.Embedded> embedded() {
    return embedded;
  }

  /**
   * Returns the sources whose files only a deploy can update, because they are not deployed, or are
   * deployed in another form. An example is a directory that has outgrown its configs.
   */
  public List<Path> stale() {
    return stale;
  }

  /**
   * Reads the declared configs or secrets that the service uses and that come from a file. Those
   * with inline content or from a variable are part of the Compose file, which a start does not
   * apply.
   */
  private void readDeclared(String section, List<String> used) {
    Mapping all = project.whole().child(section);
    Mapping files =
        all.retain(key ->
            used.contains(project.objectName(stack, section, key))
                && !kept.has(section, project.objectName(stack, section, key))
                && all.child(key).text("file").map(Path::of).filter(Files::exists).isPresent());
    new ComposeObjectConverter(project.withTree(empty().with(section, files)), stack)
        .addObjects(objects);
  }

  private void refresh(Mapping mount, Path source) {
    String target = targetOf(mount);
    ContainerSpec deployed = task.getContainer();
    if (deployed.getMountsList().stream()
        .anyMatch(
            each -> each.getType() == Mount.Type.BIND && clean(each.getTarget()).equals(target))) {
      // The tasks mount the node's own files, so there is nothing to send.
      return;
    }
    ContainerSpec rest = without(deployed, source, target);
    ProjectBinds binds =
        new ProjectBinds(
            only(mount, targets(rest).filter(path -> isBelow(path, target)).toList()), local, kept);
    Mapping tree =
        ComposePathResolver.each(binds.translate(), "services", each -> each.without("tmpfs"));
    boolean wasSent = !rest.equals(deployed);
    boolean fits = binds.embedded().isEmpty();
    if (wasSent != fits
        || targets(rest).anyMatch(target::equals)
        || hasOtherSource(deployed, rest, target)) {
      stale.add(source);
    } else if (fits) {
      add(ComposeStackConverter.convert(project.withTree(tree), stack, false).build(), rest);
    } else {
      embedded.addAll(binds.embedded());
    }
  }

  /**
   * Returns a project whose only service has only this mount, for {@link ProjectBinds} to
   * translate. Each path in {@code inner} gets a tmpfs, so that the files it covers are left out.
   */
  private ComposeProject only(Mapping mount, List<String> inner) {
    Mapping reduced =
        empty()
            .with("image", "unused")
            .plus("volumes", mount)
            .with(
                "tmpfs", inner.stream().map(path -> Scalar.text(mount.position(), path)).toList());
    return project.withTree(empty().with("services", empty().with(name, reduced)));
  }

  private void add(StackSpec translated, ContainerSpec rest) {
    ContainerSpec files = translated.getServices(0).getSpec().getTask().getContainer();
    objects.addAllConfigs(translated.getConfigsList()).addAllSecrets(translated.getSecretsList());
    List<Mount> directories =
        files.getMountsList().stream().filter(MountedFiles::isDirectory).toList();
    // Keeps the order that a deploy produces, or the next deploy would report these lists as
    // changed.
    List<Mount> order = List.copyOf(task.getContainer().getMountsList());
    task.getContainerBuilder()
        .clearConfigs()
        .addAllConfigs(
            merged(
                rest.getConfigsList(),
                files.getConfigsList(),
                Comparator.comparing(ConfigReference::getConfigName)))
        .clearSecrets()
        .addAllSecrets(
            merged(
                rest.getSecretsList(),
                files.getSecretsList(),
                Comparator.comparing(SecretReference::getSecretName)))
        .clearMounts()
        .addAllMounts(
            merged(rest.getMountsList(), directories, Comparator.comparingInt(order::indexOf)));
  }

  private static <T> List<T> merged(List<T> kept, List<T> added, Comparator<T> order) {
    return Stream.concat(kept.stream(), added.stream()).sorted(order).toList();
  }

  /** Removes the files and directories that a deploy of the source has added. */
  private ContainerSpec without(ContainerSpec container, Path source, String target) {
    BiPredicate<String, FileTarget> isOwn =
        (object, file) -> {
          String path = clean(file.getName());
          return path.equals(target)
              ? object.equals(local.fileName(source))
              : isBelow(path, target)
                  && object.equals(
                      local.fileName(source.resolve(path.substring(target.length() + 1))));
        };
    return container.toBuilder()
        .clearConfigs()
        .addAllConfigs(
            container.getConfigsList().stream()
                .filter(each -> !isOwn.test(each.getConfigName(), each.getFile()))
                .toList())
        .clearSecrets()
        .addAllSecrets(
            container.getSecretsList().stream()
                .filter(each -> !isOwn.test(each.getSecretName(), each.getFile()))
                .toList())
        .clearMounts()
        .addAllMounts(
            container.getMountsList().stream()
                .filter(each -> !isDirectory(each) || !belongsTo(clean(each.getTarget()), target))
                .toList())
        .build();
  }

  /**
   * Whether the target has deployed files, and none of them came from this source. {@code rest} is
   * the deployed container without the source's files.
   */
  private boolean hasOtherSource(ContainerSpec deployed, ContainerSpec rest, String target) {
    return files(deployed).count() == files(rest).count()
        && files(rest).anyMatch(path -> belongsTo(path, target));
  }

  /**
   * Whether {@code target} is the innermost of the service's mount targets that contain the path.
   */
  private boolean belongsTo(String path, String target) {
    Stream<String> declared =
        Stream.concat(
            Stream.of("volumes", "configs", "secrets")
                .flatMap(key -> service.mappings(key).stream())
                .map(MountedFiles::targetOf),
            service.texts("tmpfs").stream().map(tmpfs -> clean(tmpfs.split(":", 2)[0])));
    return declared
        .filter(other -> path.equals(other) || isBelow(path, other))
        .max(Comparator.comparingInt(String::length))
        .equals(Optional.of(target));
  }

  /**
   * Returns the paths of the container's files and mounts. Omits the volumes without a name, which
   * only show the files of an image layer inside another volume.
   */
  private static Stream<String> targets(ContainerSpec container) {
    return Stream.concat(
        files(container),
        container.getMountsList().stream()
            .filter(mount -> mount.getType() != Mount.Type.VOLUME || !mount.getSource().isEmpty())
            .map(mount -> clean(mount.getTarget())));
  }

  private static Stream<String> files(ContainerSpec container) {
    return Stream.concat(
            container.getConfigsList().stream().map(ConfigReference::getFile),
            container.getSecretsList().stream().map(SecretReference::getFile))
        .map(file -> clean(file.getName()));
  }

  private static boolean isDirectory(Mount mount) {
    return mount.getType() == Mount.Type.TMPFS
        && mount.getTmpfsOptions().getMode() == DIRECTORY_MODE;
  }

  private static boolean isBelow(String path, String directory) {
    return path.startsWith(directory + "/");
  }

  private static String targetOf(Mapping mount) {
    return clean(mount.text("target").orElse(""));
  }

  private static String clean(String path) {
    return path.replaceAll("/+(?=/|$)", "");
  }

  private Mapping empty() {
    return Mapping.empty(service.position());
  }
}
