package dev.swarm.worker.data.volume;

import dev.swarm.core.model.TaskReason.AwaitsFileSystem;
import dev.swarm.v1.PathFileSystem;
import dev.swarm.worker.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/**
 * Keeps tasks, backups and restores from a host path whose file system is not mounted. The path
 * then leads to a directory on another disk, or to nothing. Thread-safe; all methods block.
 */
final class FileSystemGuard {
  private final PathFileSystemStore records;
  private final HostMounts mounts;

  FileSystemGuard(PathFileSystemStore records, HostMounts mounts) {
    this.records = records;
    this.mounts = mounts;
  }

  /** Records the path's file system, or makes the task wait for the recorded one. */
  void beforeStart(String path) throws IOException {
    Inspection now = new Inspection(path);
    Optional<AwaitsFileSystem> wait = now.missing();
    if (wait.isPresent()) {
      throw EngineException.notYet(wait.get().error());
    }
    if (now.needsMount() || records.find(path).isPresent()) {
      records.put(now.current);
    }
  }

  /** Records the file system of a task that another daemon has started. */
  void whileRunning(String path) throws IOException {
    if (records.find(path).isEmpty()) {
      Inspection now = new Inspection(path);
      if (now.needsMount() && now.missing().isEmpty()) {
        records.put(now.current);
      }
    }
  }

  boolean isMissing(String path) throws IOException {
    return new Inspection(path).missing().isPresent();
  }

  void beforeBackup(String path) throws IOException {
    refuse(new Inspection(path).missing());
  }

  /** A restore may fill the empty disk that has replaced a lost one. */
  void beforeRestore(String path) throws IOException {
    Inspection now = new Inspection(path);
    refuse(now.missing().filter(wait -> !wait.mountPoint().equals(now.current.getMountPoint())));
  }

  private static void refuse(Optional<AwaitsFileSystem> missing) throws IOException {
    if (missing.isPresent()) {
      AwaitsFileSystem wait = missing.get();
      throw new IOException(
          "the file system of host path %s is no longer mounted at %s%s"
              .formatted(wait.path(), wait.mountPoint(), wait.remedy()));
    }
  }

  /** Accepts the path as it is now. Returns whether its file system was missing. */
  boolean release(String path) throws IOException {
    Inspection now = new Inspection(path);
    Optional<AwaitsFileSystem> wait = now.missing();
    if (wait.isEmpty()) {
      return false;
    }
    records.put(now.current);
    for (PathFileSystem other : records.all()) {
      if (other.getMountPoint().equals(wait.get().mountPoint()) && !other.equals(now.current)) {
        records.put(other.toBuilder().setRetired(true).build());
      }
    }
    return true;
  }

  /** Compares one path with the records. */
  private final class Inspection {
    private final String path;
    private final Path resolved;
    private final PathFileSystem current;

    Inspection(String path) throws IOException {
      this.path = path;
      resolved = HostMounts.open(path);
      current = mounts.identify(resolved).toBuilder().setPath(path).build();
    }

    boolean needsMount() {
      return !current.getMountPoint().equals(HostMounts.ROOT);
    }

    Optional<AwaitsFileSystem> missing() {
      return records
          .find(path)
          .or(this::ofNeighbor)
          .filter(this::isAbsent)
          .map(recorded -> new AwaitsFileSystem(path, recorded.getMountPoint()));
    }

    /**
     * Returns the innermost recorded file system that contains the path. A new path is expected on
     * the file system that other paths have had there.
     */
    private Optional<PathFileSystem> ofNeighbor() {
      return records.all().stream()
          .filter(other -> !other.getRetired() && resolved.startsWith(other.getMountPoint()))
          .map(other -> other.toBuilder().clearUuid().build())
          .max(Comparator.comparingInt(other -> other.getMountPoint().length()));
    }

    private boolean isAbsent(PathFileSystem recorded) {
      String point = recorded.getMountPoint();
      boolean hasUuids = !recorded.getUuid().isEmpty() && !current.getUuid().isEmpty();
      if (point.equals(HostMounts.ROOT)
          || (hasUuids && recorded.getUuid().equals(current.getUuid()))) {
        return false;
      }
      if (!resolved.startsWith(point)) {
        // A link has a new target, or the link itself was on an absent disk.
        return !Files.exists(resolved);
      }
      if (point.equals(current.getMountPoint())) {
        // Another disk in the same place will do if the operator has copied the data to it.
        return hasUuids && !HostPathInspector.hasData(resolved);
      }
      // Files below the mount point are no proof: an outdated copy often stays there.
      return !Path.of(current.getMountPoint()).startsWith(point);
    }
  }
}
