package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.port.Reason;
import dev.swarm.core.spec.ProjectLabels;
import dev.swarm.core.wire.VolumeProtocol;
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
import java.util.Optional;
import java.util.stream.Stream;

/** Prepares the mounts of a Compose project that an engine cannot create by itself. Blocks. */
final class ProjectMountPreparer {
  private static final int SUBPATHS_SINCE = 26;

  private final DockerVolumeStore volumes;
  private final TaskContainerClient containers;

  ProjectMountPreparer(DockerVolumeStore volumes, TaskContainerClient containers) {
    this.volumes = volumes;
    this.containers = containers;
  }

  /** Returns the task with mounts that this engine supports. */
  Task prepare(Task task) {
    Task.Builder result = task.toBuilder();
    ContainerSpec spec = task.getSpec().getContainer();
    for (int i = 0; i < spec.getMountsCount(); i++) {
      Mount mount = spec.getMounts(i);
      try {
        if (ProjectLabels.inherits(mount)) {
          inherit(task, mount);
        } else if (ProjectLabels.isFile(mount) && !hasSubpaths()) {
          // The engine must still see that the volume is in use.
          Mount.Builder whole = mount.toBuilder().setTarget("/dev/.volume-" + i);
          whole.getVolumeOptionsBuilder().clearSubpath();
          result.getSpecBuilder().getContainerBuilder().setMounts(i, bind(mount)).addMounts(whole);
        }
      } catch (IOException e) {
        throw new EngineException(
            "cannot prepare volume %s: %s".formatted(mount.getSource(), Reason.of(e)), e);
      }
    }
    return result.build();
  }

  private boolean hasSubpaths() {
    return EngineDescriptionMapper.major(volumes.api().get("/version").path("Version").asText())
        >= SUBPATHS_SINCE;
  }

  /**
   * Binds a hard link outside the volume's data. Another task could replace the file itself with a
   * symbolic link to a path of the host.
   */
  private synchronized Mount bind(Mount mount) throws IOException {
    String name = mount.getVolumeOptions().getSubpath();
    if (VolumeProtocol.nameProblem(name).isPresent()) {
      throw new IOException("its subpath is not a file's name");
    }
    Path data = directory(volumes.find(mount.getSource()));
    Path link = data.resolveSibling(data.getFileName() + ".file-" + name);
    Path next = data.resolveSibling(data.getFileName() + ".link");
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
    return Mount.newBuilder()
        .setType(Mount.Type.BIND)
        .setSource(link.toString())
        .setTarget(mount.getTarget())
        .setReadonly(mount.getReadonly())
        .build();
  }

  /**
   * Gives a new volume the directory of the anonymous volume that the replica's previous task had.
   * If that task still runs, its mount follows the directory, so none of its writes are lost.
   */
  private synchronized void inherit(Task task, Mount mount) throws IOException {
    Optional<String> old =
        predecessor(task).flatMap(found -> anonymousAt(found, mount.getTarget()));
    if (old.isEmpty()) {
      return;
    }
    try {
      Path from = directory(volumes.find(old.get()));
      Path to =
          directory(
              Optional.of(
                  volumes.create(mount.getSource(), mount.getVolumeOptions().getLabelsMap())));
      if (isEmpty(to) && !isEmpty(from)) {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.force(to.resolveSibling(""));
        Files.createDirectory(from);
      }
    } catch (IOException e) {
      throw new IOException(
          "cannot take over anonymous volume %s: %s; to start without its data, run 'swarm compose up -V'"
              .formatted(old.get(), Reason.of(e)),
          e);
    }
  }

  private Optional<JsonNode> predecessor(Task task) {
    String name = ContainerCreateRequest.name(task);
    String replica = name.substring(0, name.lastIndexOf('.') + 1);
    return containers
        .ofService(task.getServiceId())
        .valueStream()
        .filter(container -> !container.path("State").asText().equals("created"))
        .filter(
            container ->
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
        .filter(DockerVolumeStore.ANONYMOUS.asMatchPredicate())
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
