package dev.swarm.worker.os;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Safely deletes a directory tree that an untrusted task wrote and may still be modifying. Deletion
 * is relative to open directory handles, so replacing an entry with a symlink cannot redirect it
 * outside the tree.
 *
 * <p>Depth is unlimited: each nested directory is first moved to the top level, which only the
 * daemon can write, so only two levels are open at a time.
 */
public final class ForeignTree {
  private static final Path HERE = Path.of(".");
  private static final String MOVED_PREFIX = ".removed-";
  private static final int PASSES_MAX = 1 << 20;

  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rwx------");

  private final Path directory;
  private final SecureDirectoryStream<Path> top;
  private long movedCount;

  private ForeignTree(Path directory, SecureDirectoryStream<Path> top) {
    this.directory = directory;
    this.top = top;
  }

  /**
   * Deletes {@code directory} recursively, if it exists.
   *
   * @param directory a directory whose top level no other user can write
   * @throws IOException if an entry cannot be deleted; a retry resumes the deletion
   */
  public static void delete(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath();
    Path parent = absolute.getParent();
    Path name = absolute.getFileName();
    if (parent == null || name == null) {
      throw new IOException("refusing to recursively remove the path " + directory);
    }
    if (!Files.exists(absolute, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (SecureDirectoryStream<Path> above = open(parent)) {
      if (!isDirectory(above, name)) {
        above.deleteFile(name);
        return;
      }
      if (isInaccessible(absolute)) {
        restorePermissions(absolute);
      }
      try (SecureDirectoryStream<Path> top = open(above, name)) {
        new ForeignTree(absolute, top).deleteFrom(above, name);
      }
    }
  }

  private void deleteFrom(SecureDirectoryStream<Path> above, Path name) throws IOException {
    for (int pass = 0; pass < PASSES_MAX; pass++) {
      clearOnePass();
      try {
        above.deleteDirectory(name);
        return;
      } catch (DirectoryNotEmptyException e) {
        // The pass has moved a directory to the top level, or another thread has added a file.
      }
    }
    throw new IOException(
        "cannot delete a directory tree: a process creates files in the tree as fast as the daemon"
            + " removes them");
  }

  private void clearOnePass() throws IOException {
    try (SecureDirectoryStream<Path> entries = open(top, HERE)) {
      for (Path entry : entries) {
        clear(entry.getFileName());
      }
    }
  }

  private void clear(Path name) throws IOException {
    try {
      if (!isDirectory(top, name)) {
        top.deleteFile(name);
        return;
      }
      if (isInaccessible(directory.resolve(name))) {
        restorePermissions(directory.resolve(name));
      }
      try (SecureDirectoryStream<Path> below = open(top, name)) {
        for (Path entry : below) {
          deleteOrMoveUp(below, entry.getFileName(), directory.resolve(name));
        }
      }
      top.deleteDirectory(name);
    } catch (NoSuchFileException | DirectoryNotEmptyException e) {
      // The directory was modified concurrently. The next pass retries.
    }
  }

  /**
   * Deletes an entry of the directory {@code below}, whose path is {@code path}. A non-empty
   * subdirectory is moved to the tree's root instead.
   */
  private void deleteOrMoveUp(SecureDirectoryStream<Path> below, Path name, Path path)
      throws IOException {
    if (!isDirectory(below, name)) {
      below.deleteFile(name);
      return;
    }
    try {
      below.deleteDirectory(name);
    } catch (DirectoryNotEmptyException e) {
      if (isInaccessible(path.resolve(name))) {
        restorePermissions(path.resolve(name));
      }
      below.move(name, top, unusedName());
    }
  }

  private static boolean isInaccessible(Path directory) {
    return !Files.isWritable(directory)
        || !Files.isReadable(directory)
        || !Files.isExecutable(directory);
  }

  /**
   * Gives the owner full access to a directory that a task made inaccessible. Does nothing as root.
   * A non-root daemon shares its user with the tasks, so following a symlink is harmless.
   */
  private static void restorePermissions(Path directory) throws IOException {
    if (!Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"))) {
      Files.setPosixFilePermissions(directory, OWNER);
    }
  }

  private Path unusedName() throws IOException {
    while (true) {
      Path name = Path.of(MOVED_PREFIX + movedCount++);
      try {
        attributes(top, name);
      } catch (NoSuchFileException e) {
        return name;
      }
    }
  }

  private static boolean isDirectory(SecureDirectoryStream<Path> in, Path name) throws IOException {
    return attributes(in, name).isDirectory();
  }

  private static BasicFileAttributes attributes(SecureDirectoryStream<Path> in, Path name)
      throws IOException {
    return in.getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .readAttributes();
  }

  private static SecureDirectoryStream<Path> open(SecureDirectoryStream<Path> in, Path name)
      throws IOException {
    return in.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS);
  }

  @SuppressWarnings("StreamResourceLeak") // the caller closes the stream
  private static SecureDirectoryStream<Path> open(Path directory) throws IOException {
    DirectoryStream<Path> stream = Files.newDirectoryStream(directory);
    if (stream instanceof SecureDirectoryStream<Path> secure) {
      return secure;
    }
    stream.close();
    throw new IOException(
        "this system cannot securely open " + directory + " to remove its contents");
  }
}
