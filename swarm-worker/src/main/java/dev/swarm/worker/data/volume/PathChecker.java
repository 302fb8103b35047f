package dev.swarm.worker.data.volume;

import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.v1.PathCheck;
import dev.swarm.v1.PathCheck.Result;
import dev.swarm.worker.engine.support.MountPoints;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether host paths without a label may be saved. It reads no file's contents, and stops at
 * the first file over a limit. All methods block.
 *
 * @param engineRoot empty if the daemon does not see the host paths of its engine
 * @param mounts the type of the file system at each mount point
 */
record PathChecker(Optional<Path> engineRoot, Map<String, String> mounts) {
  /** Together, these files mark a daemon's data directory, which has the node's keys. */
  private static final List<String> DAEMON_FILES = List.of("daemon.lock", "swarm/certificates");

  static PathChecker ofHost(Optional<Path> engineRoot) throws IOException {
    return new PathChecker(engineRoot, MountPoints.types(MountPoints.table()));
  }

  PathCheck check(PathCheck request) {
    return request.toBuilder().setResult(resultOrUnchecked(request)).build();
  }

  private Result resultOrUnchecked(PathCheck request) {
    try {
      return result(request);
    } catch (IOException | InvalidPathException e) {
      return Result.UNCHECKED;
    }
  }

  private Result result(PathCheck request) throws IOException {
    if (engineRoot.isEmpty()) {
      return Result.INVISIBLE;
    }
    // Checks the mount table before the path is touched, which would hang if its file server is
    // down.
    if (isShared(Path.of(request.getPath()))) {
      return Result.SHARED;
    }
    Path real = HostFiles.withoutLinks(Path.of(request.getPath()));
    if (isShared(real)) {
      return Result.SHARED;
    }
    Path engine = HostFiles.withoutLinks(engineRoot.get());
    if (real.startsWith(engine) || isSystem(real)) {
      return Result.SYSTEM;
    }
    boolean hasMountPoint =
        mounts.keySet().stream()
            .map(Path::of)
            .anyMatch(point -> point.startsWith(real) && !point.equals(real));
    if (hasMountPoint || engine.startsWith(real)) {
      return Result.ENCLOSING;
    }
    Measurement measurement = new Measurement(request);
    Files.walkFileTree(real, measurement);
    return measurement.result;
  }

  private boolean isShared(Path path) {
    return mounts.entrySet().stream()
        .filter(mount -> path.startsWith(mount.getKey()))
        .max(Comparator.comparingInt(mount -> mount.getKey().length()))
        .filter(mount -> Storage.isSharedFileSystem(mount.getValue()))
        .isPresent();
  }

  private static boolean isSystem(Path real) {
    return !HostData.isData(new HostPathMount(real.toString(), true, false))
        || Stream.iterate(real, path -> path.getNameCount() > 0, NodeVolumes::parent)
            .anyMatch(PathChecker::isDaemonDirectory);
  }

  private static boolean isDaemonDirectory(Path path) {
    return DAEMON_FILES.stream().map(path::resolve).allMatch(Files::exists);
  }

  private static final class Measurement extends SimpleFileVisitor<Path> {
    private final PathCheck limits;
    private long bytes;
    private long files;
    private Result result = Result.FITS;

    Measurement(PathCheck limits) {
      this.limits = limits;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException();
      }
      bytes += attributes.isRegularFile() ? attributes.size() : 0;
      files++;
      if (file.endsWith(DAEMON_FILES.getFirst()) && isDaemonDirectory(NodeVolumes.parent(file))) {
        result = Result.ENCLOSING;
      } else if (bytes > limits.getBytesMax() || files > limits.getFilesMax()) {
        result = Result.TOO_LARGE;
      }
      return result == Result.FITS ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
    }

    /**
     * Ignores a missing file: the tasks may remove files during the walk, and the backup itself
     * reports a path that is missing.
     */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
      if (failure instanceof NoSuchFileException) {
        return FileVisitResult.CONTINUE;
      }
      throw failure;
    }
  }
}
