package dev.swarm.worker.data.volume;

import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.ExternalMounts;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.support.MountWaits;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the engine from creating an empty source in place of a mount's data. Blocks. */
record TaskMountGuard(VolumeStore store, FileSystemGuard fileSystems, MountWaits waits) {
  private static final Logger LOG = LoggerFactory.getLogger(TaskMountGuard.class);

  private interface PathCheck {
    void run(String path) throws IOException;
  }

  /** Whether the task has a mount that needs a check. */
  static boolean concerns(Task task) {
    return Storage.mountsLocal(task.getSpec())
        || HostData.allMounts(task.getSpec())
            .anyMatch(mount -> HostData.needsFileSystem(mount.path()));
  }

  /** A missing external volume rejects the task, so that another node can get its replacement. */
  void beforeCreation(Task task) {
    for (Mount mount : ExternalMounts.of(task.getServiceAnnotations(), task.getSpec())) {
      if (store.find(mount.getSource()).isEmpty()) {
        throw new EngineException(TaskPhrase.EXTERNAL_VOLUME_MISSING.text(mount.getSource()));
      }
    }
    beforeStart(task);
  }

  void beforeStart(Task task) {
    forEachPath(task, path -> beforeStart(task, path));
  }

  private void beforeStart(Task task, String path) throws IOException {
    MountWaits.Call call = waits.begin(task.getId(), "host path " + path);
    try {
      fileSystems.beforeStart(path);
    } finally {
      call.end(true); // the file system has answered
    }
  }

  void whileRunning(Task task) {
    try {
      forEachPath(task, fileSystems::whileRunning);
    } catch (RuntimeException e) {
      LOG.debug("cannot record the file systems of task {} until its next start", task.getId(), e);
    }
  }

  private void forEachPath(Task task, PathCheck check) {
    for (String path : hostPaths(task)) {
      try {
        check.run(path);
      } catch (IOException | InvalidPathException e) {
        LOG.warn("cannot check the file system of host path {}", path, e);
      }
    }
  }

  /**
   * Returns the host paths that the task mounts, directly or through a volume whose options bind a
   * path. The engine is asked for those options, because an existing volume can have ones that the
   * task's spec lacks.
   */
  private List<String> hostPaths(Task task) {
    if (!store.sharesHostPaths()) {
      return List.of();
    }
    Stream<String> bound =
        task.getSpec().getContainer().getMountsList().stream()
            .filter(Storage::isLocal)
            .flatMap(mount -> store.boundPath(mount.getSource()).stream());
    return Stream.concat(HostData.allMounts(task.getSpec()).map(HostPathMount::path), bound)
        .filter(HostData::needsFileSystem)
        .distinct()
        .toList();
  }
}
