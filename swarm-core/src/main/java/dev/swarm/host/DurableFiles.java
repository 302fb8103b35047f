package dev.swarm.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Writes files durably (with fsync) and replaces them atomically. */
public final class DurableFiles {
  /** The suffix of a temporary file that is being written. A crash may leave such a file behind. */
  public static final String UNFINISHED = "~";

  private static final Set<PosixFilePermission> OWNER_DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  private DurableFiles() {}

  /** Who may read a file. Only its owner may write it. */
  public enum Readers {
    OWNER("rw-------"),
    EVERYBODY("rw-r--r--");

    private final Set<PosixFilePermission> mode;

    Readers(String mode) {
      this.mode = PosixFilePermissions.fromString(mode);
    }
  }

  /** Creates {@code directory} and any missing parents with owner-only permissions. */
  public static void createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      Files.createDirectories(directory, attributes(directory, OWNER_DIRECTORY));
    }
  }

  /** Creates an empty, owner-only file, replacing any existing file. */
  public static FileChannel create(Path file) throws IOException {
    return create(file, Readers.OWNER);
  }

  private static FileChannel create(Path file, Readers readers) throws IOException {
    Files.deleteIfExists(file);
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
        attributes(file, readers.mode));
  }

  /** Atomically replaces the content of {@code file}: a crash leaves the old or the new content. */
  public static void replace(Path file, byte[] content) throws IOException {
    Path unfinished = file.resolveSibling(file.getFileName() + UNFINISHED);
    write(unfinished, content, Readers.OWNER);
    publish(unfinished, file);
  }

  /**
   * Writes a file and syncs it to disk. This is not atomic, so write under a temporary name and
   * then call {@link #publish}.
   */
  public static void write(Path file, byte[] content, Readers readers) throws IOException {
    try (FileChannel out = create(file, readers)) {
      ByteBuffer buffer = ByteBuffer.wrap(content);
      while (buffer.hasRemaining()) {
        out.write(buffer);
      }
      out.force(true);
    }
  }

  /** Atomically renames an already synced file, then syncs the directory. */
  public static void publish(Path unfinished, Path file) throws IOException {
    Files.move(
        unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    force(file.resolveSibling("."));
  }

  /**
   * Flushes a file's content, or a directory's entries, to disk (fsync). An interrupt does not fail
   * the call, because the caller would then assume that its rename or deletion has not happened.
   */
  public static void force(Path path) throws IOException {
    if (!isPosix(path) && Files.isDirectory(path)) {
      return; // Windows cannot open a directory
    }
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (ClosedByInterruptException e) {
      var _ = Thread.interrupted();
      try {
        force(path);
      } finally {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** The client also runs on Windows, where a file inherits its directory's permissions. */
  private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> mode) {
    return isPosix(path)
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(mode)}
        : new FileAttribute<?>[0];
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
