package dev.swarm.compose.project;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.build.ProjectImages;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.local.SourceMessages;
import dev.swarm.compose.mount.KeptFiles;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.MountedFiles;
import dev.swarm.compose.mount.ProjectBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectFile;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.sync.CheckoutComparison;
import dev.swarm.compose.sync.CheckoutUpdate;
import dev.swarm.compose.sync.FileRestarts;
import dev.swarm.compose.sync.Fingerprints;
import dev.swarm.compose.sync.SourceVolume;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Gives deployed services the present versions of their mounted files, which a container sees when
 * Docker Compose starts it again. Only the files that were edited in this checkout change, and no
 * other part of the project.
 */
public final class ProjectRestart {
  /** Stores a version of a secret or config. */
  public interface DataStore {
    ApplyDataResponse apply(ApplyDataRequest request) throws IOException;
  }

  private final ComposeProject project;

  /**
   * The project with its stored directory on a node, if it has one. It serves only to compare
   * checkouts, and to warn about their differences. The deployed specs decide which files a start
   * sends.
   */
  private final ComposeProject placed;

  private final StackNamespace stack;
  private final ProjectCluster cluster;
  private final ListVolumesResponse listing;
  private final CheckoutComparison comparison;
  private final LocalBinds local;
  private final Map<ServiceSpec, MountedFiles> files = new LinkedHashMap<>();
  private final List<SourceVolume> volumes = new ArrayList<>();
  private final FileRestarts restarts = new FileRestarts();
  private final boolean confirmed;

  /**
   * Reads the files of the services, and changes nothing.
   *
   * @throws ComposeError if a file is unreadable, or a task has changed an edited file too
   */
  public ProjectRestart(
      ComposeProject project,
      List<ServiceSpec> services,
      ProjectOptions options,
      ProjectCluster cluster)
      throws IOException {
    this.cluster = cluster;
    this.project = project;
    confirmed = options.confirmed();
    stack = project.namespace();
    local = asDeployed(volumesOf(cluster.services()));
    listing = cluster.volumes();
    placed =
        listing.getProject().hasDirectory() ? project.asStored(listing, cluster.nodes()) : project;
    comparison =
        new CheckoutComparison(placed, stack, listing.getProject(), services, options.send());
    for (ServiceSpec service : services) {
      KeptFiles kept = comparison.keptInStart(stack.descope(service.getAnnotations().getName()));
      files.put(service, new MountedFiles(project, stack, local, service, kept));
    }
    planEdits(volumesOf(services), comparison.forVolumes(options, local));
    restarts.plan(
        volumes,
        volume ->
            services.stream()
                .filter(service -> volumesOf(List.of(service)).contains(volume.name()))
                .toList(),
        Map.of());
  }

  private static Set<String> volumesOf(List<ServiceSpec> services) {
    return services.stream()
        .flatMap(service -> service.getTask().getContainer().getMountsList().stream())
        .map(Mount::getSource)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the binds as they are deployed: a source that has no volume among {@code mounted}
   * counts as read-only, so that it gets none.
   */
  private LocalBinds asDeployed(Set<String> mounted) {
    LocalBinds wanted = new LocalBinds(project, stack, Set.of(), mounted);
    Set<Path> readOnly = new HashSet<>(wanted.volumes().keySet());
    readOnly.removeIf(source -> mounted.contains(wanted.volumeName(source)));
    return new LocalBinds(project, stack, readOnly, mounted);
  }

  private void planEdits(Set<String> mounted, ProjectOptions options) throws IOException {
    if (!options.replace().isEmpty()) {
      throw new ComposeError(
          "cannot replace a volume's data in a start; run 'swarm compose up --replace'");
    }
    local.requireInVolumes(options, mounted);
    for (Path source : local.volumes().keySet()) {
      if (mounted.contains(local.volumeName(source))) {
        SourceVolume volume = new SourceVolume(source, local, options, cluster);
        volume.compareWith(comparison, false);
        volume.planEdits(true);
        volumes.add(volume);
      }
    }
  }

  /**
   * Sends the files, and returns the specs that use them, by the services' full names.
   *
   * @throws ComposeError before any change, if the tasks would lack an edit without consent
   */
  public Map<String, ServiceSpec> send(DataStore store) throws IOException {
    List<String> unsent = new ArrayList<>();
    Map<ServiceSpec, TaskSpec.Builder> tasks = new HashMap<>();
    for (var service : files.entrySet()) {
      String name = stack.descope(service.getKey().getAnnotations().getName());
      tasks.put(service.getKey(), prepareTask(name, service.getValue(), unsent));
    }
    confirmUnsent(unsent);
    Map<String, ServiceSpec> specs = new LinkedHashMap<>();
    CheckoutUpdate update = new CheckoutUpdate(comparison);
    for (var service : files.entrySet()) {
      String fullName = service.getKey().getAnnotations().getName();
      String name = stack.descope(fullName);
      MountedFiles mounted = service.getValue();
      TaskSpec.Builder task = Objects.requireNonNull(tasks.get(service.getKey()));
      if (!task.getContainer()
          .getImage()
          .equals(service.getKey().getTask().getContainer().getImage())) {
        update.add(name, CheckoutComparison.IMAGE, Fingerprints.of(task.getContainer().getImage()));
      }
      store(mounted.objects(), store, task);
      ServiceSpec.Builder spec = service.getKey().toBuilder().setTask(task);
      spec.getAnnotationsBuilder().putAllLabels(restarts.labels(fullName));
      specs.put(fullName, spec.build());
      List<ProjectFile> sent = comparison.filesOf(spec.build());
      explain(name, service.getKey(), mounted.kept(), sent, store);
      // These files are not recorded as sent: the kept ones, those whose source is missing, and
      // those whose source is deployed in another form.
      update.addFiles(
          name,
          sent,
          file ->
              mounted.kept().hasName(file)
                  || !Files.exists(file.source())
                  || mounted.stale().contains(file.source()));
    }
    for (SourceVolume volume : volumes) {
      volume.sendEdits();
      update.addVolume(volume);
      volume.warnings().forEach(cluster::warn);
      if (volume.note().isPresent()) {
        cluster.report(
            "%s: volume %s; %s"
                .formatted(local.shown(volume.source()), volume.name(), volume.note().get()));
      }
    }
    update.store(listing, cluster);
    return specs;
  }

  /**
   * Returns the service's task spec with the present files, and rebuilds the image layers that hold
   * files. Adds a message to {@code unsent} for each read-only edit that a start cannot deliver.
   */
  private TaskSpec.Builder prepareTask(String name, MountedFiles mounted, List<String> unsent)
      throws IOException {
    for (Path source : mounted.stale()) {
      String message = describeUnsent(name, source, "it is not deployed in its present form");
      if (comparison.isSourceEdited(name, source) && !comparison.isNewSource(name, source)) {
        unsent.add(message);
      } else if (comparison.isDefinitionEdited(name)) {
        // Only a warning, because a restart in Docker Compose ignores a changed mount too.
        cluster.warn(message);
      }
    }
    TaskSpec.Builder task = mounted.task().toBuilder();
    if (!mounted.embedded().isEmpty()) {
      unsent.addAll(replaceLayers(name, mounted.embedded(), task.getContainerBuilder()));
    }
    return task;
  }

  /**
   * Asks before a start that omits local edits. The user may expect them, because Docker Compose's
   * containers would see them.
   */
  private void confirmUnsent(List<String> readOnly) throws IOException {
    List<String> unsent = new ArrayList<>(readOnly);
    volumes.forEach(volume -> unsent.addAll(volume.unsent()));
    if (!confirmed) {
      Consent.require(
          unsent,
          "Start without these edits?",
          "To start without these edits, pass --yes",
          cluster);
    }
    readOnly.forEach(cluster::warn);
  }

  /**
   * Tells the user which files keep their deployed version although the local one differs, and
   * which local edits replace a version that another checkout has deployed.
   */
  private void explain(
      String name, ServiceSpec deployed, KeptFiles kept, List<ProjectFile> sent, DataStore store)
      throws IOException {
    CheckoutNotices.heldBack(comparison, kept, placed).ifPresent(cluster::warn);
    Set<String> different = new TreeSet<>();
    List<ProjectFile> unedited =
        kept.running().stream().filter(file -> !comparison.isProtected(file)).toList();
    StackSpec objects =
        unedited.isEmpty()
            ? StackSpec.getDefaultInstance()
            : new MountedFiles(project, stack, local, deployed, KeptFiles.NONE).objects();
    for (ProjectFile file : unedited) {
      if (!isRunning(file, objects, store)) {
        different.add(comparison.shown(file.path()));
      }
    }
    if (!different.isEmpty()) {
      cluster.report(
          "%s: keeps the deployed version of %s, because this checkout has not edited its own since it deployed; to use that, pass --send PATH"
              .formatted(name, SourceMessages.abridged(different)));
    }
    List<String> replaced =
        comparison.running(name).stream()
            .filter(old ->
                sent.stream()
                    .noneMatch(
                        file -> file.name().equals(old.name()) && file.id().equals(old.id())))
            .filter(
                old -> comparison.isBehind(name, old.name()) && !comparison.isForced(old.path()))
            .map(old -> comparison.shown(old.path()))
            .toList();
    if (!replaced.isEmpty()) {
      cluster.warn(
          "%s: the edits to %s replace the version that %s deployed"
              .formatted(name, SourceMessages.abridged(replaced), comparison.describeLater(name)));
    }
  }

  /**
   * Whether the service runs with the local content of a file. Asks the managers in a dry run,
   * because a rollback or a failed deploy leaves no trace in the checkouts' records.
   */
  private static boolean isRunning(ProjectFile file, StackSpec local, DataStore store)
      throws IOException {
    ApplyDataRequest.Builder request = ApplyDataRequest.newBuilder().setDryRun(true);
    local.getSecretsList().stream()
        .filter(each -> file.secret() && each.getAnnotations().getName().equals(file.object()))
        .forEach(request::setSecret);
    local.getConfigsList().stream()
        .filter(each -> !file.secret() && each.getAnnotations().getName().equals(file.object()))
        .forEach(request::setConfig);
    return (request.hasSecret() || request.hasConfig())
        && store.apply(request.build()).getId().equals(file.id());
  }

  /**
   * Rebuilds the image layers that hold mounted files, and puts the new image in {@code container}.
   * If that is not possible, returns a message for each edited source.
   */
  private List<String> replaceLayers(
      String name, List<ProjectBinds.Embedded> parts, ContainerSpec.Builder container)
      throws IOException {
    // If another checkout has deployed the image since, a rebuild could undo its changes.
    boolean behind =
        comparison.isBehind(name, CheckoutComparison.IMAGE)
            && parts.stream().noneMatch(part -> comparison.isForced(part.source()));
    Optional<String> image =
        behind
            ? Optional.empty()
            : new ProjectImages(project, stack, parts)
                .replaceFiles(name, container.getImage(), local, cluster);
    if (image.isPresent()) {
      container.setImage(image.get());
      return List.of();
    }
    String cause =
        behind
            ? "another checkout has deployed the image since"
            : "this machine cannot reproduce the deployed image";
    return parts.stream()
        .filter(part -> comparison.isSourceEdited(name, part.source()))
        .map(part -> describeUnsent(name, part.source(), "it is an image layer, and " + cause))
        .toList();
  }

  private String describeUnsent(String service, Path source, String cause) {
    return "%1$s: the tasks do not get local edits to %2$s, because %3$s; run 'swarm compose up %1$s'"
        .formatted(service, local.shown(source), cause);
  }

  private void store(StackSpec objects, DataStore store, TaskSpec.Builder task) throws IOException {
    for (SecretSpec secret : objects.getSecretsList()) {
      String name = secret.getAnnotations().getName();
      String id = apply(store, "secret " + name, ApplyDataRequest.newBuilder().setSecret(secret));
      TaskFiles.editSecrets(task).stream()
          .filter(each -> each.getSecretName().equals(name))
          .forEach(each -> each.setSecretId(id));
    }
    for (ConfigSpec config : objects.getConfigsList()) {
      String name = config.getAnnotations().getName();
      String id = apply(store, "config " + name, ApplyDataRequest.newBuilder().setConfig(config));
      TaskFiles.editConfigs(task).stream()
          .filter(each -> each.getConfigName().equals(name))
          .forEach(each -> each.setConfigId(id));
    }
  }

  private String apply(DataStore store, String object, ApplyDataRequest.Builder request)
      throws IOException {
    ApplyDataResponse applied = store.apply(request.build());
    applied.getWarningsList().forEach(cluster::warn);
    if (applied.getAction() == ApplyDataResponse.Action.NEW_VERSION) {
      cluster.report("Updated " + object);
    }
    return applied.getId();
  }
}
