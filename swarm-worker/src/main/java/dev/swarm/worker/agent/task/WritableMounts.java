package dev.swarm.worker.agent.task;

import dev.swarm.core.base.template.TaskContext;
import dev.swarm.core.base.template.TemplateError;
import dev.swarm.core.model.spec.Storage;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.Task;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The named volumes and host paths that a task mounts writable. */
record WritableMounts(List<Location> locations) {
  /**
   * A directory or file that a task can write.
   *
   * @param volume the name of the volume; empty for a bind mount
   * @param path the path segments within the volume or on the host
   */
  record Location(String volume, List<String> path) {
    /** Whether the locations are equal, or one contains the other. */
    boolean overlaps(Location other) {
      int common = Math.min(path.size(), other.path.size());
      return volume.equals(other.volume)
          && path.subList(0, common).equals(other.path.subList(0, common));
    }

    String describe() {
      return volume.isEmpty() ? "host path /" + String.join("/", path) : "volume " + volume;
    }
  }

  static WritableMounts of(Task task) {
    return new WritableMounts(
        mounts(task).stream()
            .filter(mount -> !mount.getReadonly() && !mount.getSource().isEmpty())
            .flatMap(mount -> location(mount).stream())
            .toList());
  }

  /** Whether the task writes a bind mount or a shared volume, by its spec or by the engine. */
  static boolean anyShared(Task task, EngineDescription engine) {
    NodeDescription node = NodeDescription.newBuilder().setEngine(engine).build();
    return mounts(task).stream()
        .anyMatch(mount ->
            switch (Storage.of(mount)) {
              case NONE -> false;
              case SHARED -> true;
              case LOCAL -> Storage.isShared(node, mount.getSource());
            });
  }

  private static List<Mount> mounts(Task task) {
    ContainerSpec spec = task.getSpec().getContainer();
    if (spec.getMountsList().stream().noneMatch(mount -> mount.getSource().contains("{{"))) {
      return spec.getMountsList();
    }
    try {
      // Only tasks of one node are compared, so a placeholder can stand for its host name.
      return TaskContext.of(task, "HOSTNAME", Platform.getDefaultInstance())
          .expand(spec)
          .getMountsList();
    } catch (TemplateError invalid) {
      return spec.getMountsList(); // the task is rejected when it is prepared
    }
  }

  private static Optional<Location> location(Mount mount) {
    String source = mount.getSource();
    return switch (mount.getType()) {
      case VOLUME ->
          Optional.of(new Location(source, segments(mount.getVolumeOptions().getSubpath())));
      // A socket, such as the engine's, holds no data.
      case BIND ->
          source.endsWith(".sock")
              ? Optional.empty()
              : Optional.of(new Location("", segments(source)));
      // The managers decide who may share a cluster volume.
      case CLUSTER, TMPFS, NPIPE, IMAGE, UNRECOGNIZED -> Optional.empty();
    };
  }

  private static List<String> segments(String path) {
    return Arrays.stream(path.split("/", -1))
        .filter(segment -> !segment.isEmpty() && !segment.equals("."))
        .toList();
  }

  boolean isEmpty() {
    return locations.isEmpty();
  }

  /** Returns the first volume or host path that both tasks can write. */
  Optional<Location> sharedWith(WritableMounts other) {
    return locations.stream()
        .filter(mine -> other.locations.stream().anyMatch(mine::overlaps))
        .findFirst();
  }
}
