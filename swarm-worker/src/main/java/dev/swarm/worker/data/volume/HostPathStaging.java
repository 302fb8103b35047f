package dev.swarm.worker.data.volume;

import dev.swarm.core.base.io.Reason;
import dev.swarm.host.FileTrees;
import dev.swarm.worker.os.files.TreeCopy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a restore's download for a host path on the path's own file system, so that renames can
 * install it. The download and the replaced files lie beside the path, or inside it if the path is
 * a mount point. All methods block.
 */
final class HostPathStaging implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostPathStaging.class);
  private static final String STAGING = ".swarm-restore";

  /** The entries of a mount point that are not a task's data. */
  static final Pattern NOT_DATA =
      Pattern.compile(Pattern.quote(STAGING) + "|lost\\+found|.*-replaced-\\d{8}-\\d{6}(-\\d+)?");

  private final Path target;
  private final boolean inside;
  private final Path root;

  /** Creates the staging directory, after deleting what an interrupted download has left there. */
  HostPathStaging(Path target, boolean isMountPoint, long bytes) throws IOException {
    this.target = target;
    inside = isMountPoint;
    root =
        inside
            ? target.resolve(STAGING)
            : target.resolveSibling("." + target.getFileName() + STAGING);
    createParents(root);
    FileTrees.delete(root);
    NodeVolumes.requireSpace(
        NodeVolumes.parent(root), bytes, "the download of host path " + target);
    Files.createDirectory(
        root, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  /** Creates the missing parents with mode 0755, because the daemon's umask may be strict. */
  private static void createParents(Path path) throws IOException {
    Path parent = NodeVolumes.parent(path);
    if (Files.notExists(parent)) {
      createParents(parent);
      Files.setPosixFilePermissions(
          Files.createDirectory(parent), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  Path root() {
    return root;
  }

  /**
   * Moves the path's present files aside, and installs the download. Returns whether the path had
   * files.
   *
   * @param keptName the name for those files. It gets a number if an interrupted attempt has used
   *     it.
   */
  boolean install(boolean singleFile, String keptName) throws IOException {
    Path data = singleFile ? root.resolve("data").resolve(HostFiles.FILE) : root.resolve("data");
    if (singleFile && (inside || !Files.isRegularFile(data, LinkOption.NOFOLLOW_LINKS))) {
      throw new IOException("the backup cannot replace " + target + " as a single file");
    }
    // A download inside a mount point was writable by the path's tasks until they stopped. A link
    // that they put there must not be followed.
    if (Files.isSymbolicLink(root) || Files.isSymbolicLink(root.resolve("data"))) {
      throw new IOException("another program has changed the download in " + root);
    }
    boolean hasFiles =
        Files.isDirectory(target) ? !entries(target).isEmpty() : Files.exists(target);
    Path kept = root.resolveSibling(keptName);
    for (int attempt = 2; Files.exists(kept, LinkOption.NOFOLLOW_LINKS); attempt++) {
      kept = root.resolveSibling(keptName + "-" + attempt);
    }
    // Moves the entries and keeps the directory itself. Shells and programs that work in the
    // directory would follow its rename, and stay with the old files.
    if (!singleFile && Files.isDirectory(target)) {
      if (hasFiles) {
        moveEntries(entries(target), target, Files.createDirectory(kept));
      }
      moveEntries(entries(data), data, target);
    } else {
      if (hasFiles) {
        Files.move(target, kept, StandardCopyOption.ATOMIC_MOVE);
      } else {
        Files.deleteIfExists(target);
      }
      Files.move(data, target, StandardCopyOption.ATOMIC_MOVE);
    }
    TreeCopy.flush(root);
    return hasFiles;
  }

  private List<Path> entries(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(
              entry -> !inside || !NOT_DATA.matcher(String.valueOf(entry.getFileName())).matches())
          .toList();
    }
  }

  /** Moves the entries, and gives {@code to} the owner, the mode and the ACLs of {@code from}. */
  private static void moveEntries(List<Path> entries, Path from, Path to) throws IOException {
    TreeCopy.copyMetadata(from, to);
    for (Path entry : entries) {
      Files.move(entry, to.resolve(entry.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    }
  }

  @Override
  public void close() {
    try {
      FileTrees.delete(root);
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("cannot remove {}: {}", root, Reason.of(e));
    }
  }
}
