package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.TextFormat;
import dev.swarm.core.Sha256;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.host.DurableFiles;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.VolumeStore;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares the mounts of a Compose project that an engine cannot create by itself. Blocks. */
final class ProjectMountPreparer {
  private static final Logger LOG = LoggerFactory.getLogger(ProjectMountPreparer.class);
  private static final int SUBPATHS_SINCE = 26;

  private final DockerVolumeStore volumes;
  private final TaskContainerClient containers;

  ProjectMountPreparer(DockerVolumeStore volumes, TaskContainerClient containers) {
    this.volumes = volumes;
    this.containers = containers;
  }

  /** Calls {@code create} with the task, changed to have this engine's images and mounts. */
  void createWith(Task task, ResolvedTaskImages images, Consumer<Task.Builder> create) {
    Task local = images.applyTo(task);
    Task.Builder result = local.toBuilder();
    List<Mount> mounts = task.getSpec().getContainer().getMountsList();
    boolean bindsFiles = mounts.stream().anyMatch(ProjectLabels::isFile) && !hasSubpaths();
    List<Mount> filled = new ArrayList<>();
    for (int i = 0; i < mounts.size(); i++) {
      Mount mount = mounts.get(i);
      ContainerSpec.Builder container = result.getSpecBuilder().getContainerBuilder();
      try {
        if (ProjectLabels.inherits(mount)) {
          inherit(task, mount);
        }
        if (ProjectLabels.isFile(mount) && bindsFiles) {
          // The engine must still see that the volume is in use.
          Mount.Builder whole = mount.toBuilder().setTarget("/dev/.volume-" + i);
          whole.getVolumeOptionsBuilder().clearSubpath();
          container.setMounts(i, bind(mount)).addMounts(whole);
        } else if (ProjectLabels.isProject(task.getServiceAnnotations()) && isFilled(mount)) {
          // Version 0.2 recorded the engine's image name, which can change with each pull.
          if (restarts(mount, task, local)) {
            container.getMountsBuilder(i).getVolumeOptionsBuilder().setNocopy(true);
          } else {
            filled.add(mount);
          }
        }
      } catch (IOException e) {
        throw new EngineException(
            "cannot prepare volume %s: %s".formatted(mount.getSource(), Reason.of(e)), e);
      }
    }
    create.accept(result);
    filled.forEach(mount -> recordCreation(task, mount));
  }

  private static boolean isFilled(Mount mount) {
    return mount.getType() == Mount.Type.VOLUME
        && !mount.getSource().isEmpty()
        && !mount.getVolumeOptions().getNocopy();
  }

  /**
   * Whether Docker Compose would restart the replica's container instead of creating one. Only a
   * creation fills an empty volume from the image.
   */
  private boolean restarts(Mount mount, Task task, Task local) throws IOException {
    Optional<Path> record = creationRecord(task, mount).filter(Files::isRegularFile);
    return record.isPresent()
        && List.of(configuration(withoutFiles(task)), configuration(task), configuration(local))
            .contains(Files.readString(record.get()));
  }

  private void recordCreation(Task task, Mount mount) {
    try {
      Optional<Path> record = creationRecord(task, mount);
      if (record.isPresent()) {
        Files.writeString(record.get(), configuration(withoutFiles(task)));
      }
    } catch (IOException e) {
      LOG.warn("cannot record that volume {} was filled: {}", mount.getSource(), Reason.of(e));
    }
  }

  private Optional<Path> creationRecord(Task task, Mount mount) {
    String replica = Sha256.hex(task.getServiceAnnotations().getName() + "." + task.getSlot());
    return volumes
        .find(mount.getSource())
        .flatMap(VolumeStore.Volume::directory)
        .map(data -> beside(data, "created-" + replica));
  }

  /**
   * Docker Compose keeps a container whose mounted files are edited. Version 0.3 recorded them too.
   */
  private static Task withoutFiles(Task task) {
    Task.Builder rest = task.toBuilder();
    rest.getSpecBuilder().getContainerBuilder().clearConfigs().clearSecrets();
    return rest.build();
  }

  private static String configuration(Task task) {
    return Sha256.hex(
        task.getServiceId()
            + task.getServiceAnnotations().getLabelsOrDefault(ProjectLabels.RECREATED, "")
            + TextFormat.printer().printToString(task.getSpec().toBuilder().clearForceUpdate()));
  }

  /** Returns a file that is removed with the volume, but that its tasks do not see. */
  private static Path beside(Path data, String suffix) {
    return data.resolveSibling(data.getFileName() + "." + suffix);
  }

  private boolean hasSubpaths() {
    return EngineDescriptionMapper.major(volumes.api().settings().version()) >= SUBPATHS_SINCE;
  }

  /**
   * Binds a hard link outside the volume's data. Another task could replace the file itself with a
   * symbolic link to a path of the host.
   */
  private Mount bind(Mount mount) throws IOException {
    String name = mount.getVolumeOptions().getSubpath();
    if (VolumeProtocol.nameProblem(name).isPresent()) {
      throw new IOException("its subpath is not a file's name");
    }
    Path link = link(directory(volumes.find(mount.getSource())), name);
    return Mount.newBuilder()
        .setType(Mount.Type.BIND)
        .setSource(link.toString())
        .setTarget(mount.getTarget())
        .setReadonly(mount.getReadonly())
        .build();
  }

  private synchronized Path link(Path data, String name) throws IOException {
    Path link = beside(data, "file-" + name);
    Path next = beside(data, "link");
    Files.deleteIfExists(next);
    try {
      if (!Files.isRegularFile(
          Files.createLink(next, data.resolve(name)), LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException(name + " is not a regular file");
      }
      Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(next);
    }
    return link;
  }

  /**
   * Gives a new volume the directory of the anonymous volume that the replica's previous task had.
   * If that task still runs, its mount follows the directory, so none of its writes are lost.
   */
  private void inherit(Task task, Mount mount) throws IOException {
    Optional<String> old =
        predecessor(task).flatMap(found -> anonymousAt(found, mount.getTarget()));
    if (old.isEmpty()) {
      return;
    }
    try {
      Path to =
          directory(
              Optional.of(
                  volumes.create(mount.getSource(), mount.getVolumeOptions().getLabelsMap())));
      takeOver(volumes.find(old.get()), to);
    } catch (IOException e) {
      throw new IOException(
          "cannot take over anonymous volume %s: %s; to start without its data, run 'swarm compose up -V'"
              .formatted(old.get(), Reason.of(e)),
          e);
    }
  }

  private synchronized void takeOver(Optional<VolumeStore.Volume> old, Path to) throws IOException {
    // A second takeover would unlink the directory that the previous task still writes.
    Path done = beside(to, "inherited");
    if (Files.notExists(done) && isEmpty(to)) {
      Path from = directory(old);
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
      Files.createFile(done);
      DurableFiles.force(to.resolveSibling(""));
      Files.createDirectory(from);
    }
  }

  private Optional<JsonNode> predecessor(Task task) {
    String name = ContainerCreateRequest.name(task);
    String replica = name.substring(0, name.lastIndexOf('.') + 1);
    return containers
        .ofService(task.getServiceId())
        .valueStream()
        .filter(container -> !container.path("State").asText().equals("created"))
        .filter(container -> !PreStartRequest.isHook(container))
        .filter(container ->
            container
                .path("Labels")
                .path(ContainerCreateRequest.LABEL + "task.name")
                .asText()
                .startsWith(replica))
        .findFirst();
  }

  private static Optional<String> anonymousAt(JsonNode container, String target) {
    return container
        .path("Mounts")
        .valueStream()
        .filter(mount -> mount.path("Destination").asText().replaceFirst("/+$", "").equals(target))
        .map(mount -> mount.path("Name").asText())
        .filter(AnonymousVolumePolicy::isGeneratedName)
        .findFirst();
  }

  private static Path directory(Optional<VolumeStore.Volume> volume) throws IOException {
    return volume
        .flatMap(VolumeStore.Volume::directory)
        .orElseThrow(
            () -> new IOException("it is gone, or the daemon cannot access its directory"));
  }

  private static boolean isEmpty(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isEmpty();
    }
  }
}
