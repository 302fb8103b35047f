package dev.swarm.worker.driver.docker;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Set;

/**
 * Finds out whether a container has created or changed a file in its new volume. The engine fills
 * the volume from the image before the start, and preserves the files' modification times. New
 * directories, sockets and owners are not data. No earlier scan is needed, so this also works for a
 * container that an older daemon started.
 *
 * @param created when the engine began to create the container
 * @param started when the container started
 * @param mountPoints the files and directories that the engine made for other mounts
 */
record WriteDetector(Instant created, Instant started, Set<Path> mountPoints) {
  /** Stops at the first written file. Follows no symbolic links. */
  boolean isWritten(Path data) throws IOException {
    Search search = new Search();
    Files.walkFileTree(data, search);
    return search.found;
  }

  private boolean isWritten(Path file, BasicFileAttributes attributes) throws IOException {
    if (!(attributes.isRegularFile() || attributes.isSymbolicLink())
        || mountPoints.contains(file)) {
      return false;
    }
    // An extracted file has an old modification time, but a new time of birth.
    return isSince(created, attributes.lastModifiedTime(), file)
        || isSince(started, attributes.creationTime(), file);
  }

  /** An image's file can be dated in the future, and so after the last change of its inode. */
  private static boolean isSince(Instant from, FileTime time, Path file) throws IOException {
    if (time.toInstant().isBefore(from)) {
      return false;
    }
    try {
      FileTime changed =
          (FileTime) Files.getAttribute(file, "unix:ctime", LinkOption.NOFOLLOW_LINKS);
      return time.compareTo(changed) <= 0;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  private final class Search extends SimpleFileVisitor<Path> {
    private boolean found;

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
      return mountPoints.contains(directory)
          ? FileVisitResult.SKIP_SUBTREE
          : FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      found = isWritten(file, attributes);
      return found ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
    }

    /** The task may delete a file during the search. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) {
      return FileVisitResult.CONTINUE;
    }
  }
}
