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
 * Stops tasks, backups and restores from using a host path whose file system is not mounted. Such a
 * path leads to a directory on another disk, or to nothing. Thread-safe; all methods block.
 */
final class FileSystemGuard {
  private final PathFileSystemStore records;
  private final HostMounts mounts;

  FileSystemGuard(PathFileSystemStore records, HostMounts mounts) {
    this.records = records;
    this.mounts = mounts;
  }

  /**
   * Makes a task wait if the path's recorded file system is missing. Otherwise records the path's
   * present file system.
   */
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

  /**
   * Records the file system of a running task's path if it has no record, as for a task that
   * another daemon has started.
   */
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

  /**
   * Throws if the path's file system is missing. Another disk at the same mount point is accepted,
   * because a restore may fill the empty disk that has replaced a lost one.
   */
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
     * For a path without a record, returns the innermost recorded mount point that contains it. If
     * {@code /mnt/data/db} was on a disk at {@code /mnt/data}, a new path {@code /mnt/data/files}
     * must wait for that mount too.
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
        // The path now leads out of the recorded mount point. If it exists, a link has a new
        // target. Otherwise the link itself was probably on the absent disk.
        return !Files.exists(resolved);
      }
      if (point.equals(current.getMountPoint())) {
        // Something is mounted at the recorded point. A disk with another UUID is accepted only if
        // the path has data, because the operator has then copied the data to it.
        return hasUuids && !HostPathInspector.hasData(resolved);
      }
      // The path must be on a mount at or below the recorded point. Files in the directory prove
      // nothing, because an outdated copy often lies hidden under a mount point.
      return !Path.of(current.getMountPoint()).startsWith(point);
    }
  }
}
