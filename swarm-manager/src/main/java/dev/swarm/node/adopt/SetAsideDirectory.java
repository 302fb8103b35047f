package dev.swarm.node.adopt;

import dev.swarm.host.DurableFiles;
import dev.swarm.worker.os.ForeignTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * Docker's {@code swarm} directory under a name that Docker Engine ignores, so that a restarted
 * engine cannot become a second leader. The rename is atomic and changes no file.
 *
 * @param original the absolute path at which Docker Engine expects the directory
 */
record SetAsideDirectory(Path original) {
  private static final Path MOUNTS = Path.of("/proc/self/mountinfo");
  private static final int MOUNT_POINT_FIELD = 4;

  Path path() {
    return original.resolveSibling(original.getFileName() + ".adopted");
  }

  boolean exists() {
    return Files.exists(path(), LinkOption.NOFOLLOW_LINKS);
  }

  /** Returns why {@link #moveAside} would fail, or would keep Docker Engine from starting. */
  Optional<String> obstacle() {
    if (exists()) {
      return Optional.of(
          "%s already exists, perhaps from an earlier adoption: move or delete it"
              .formatted(path()));
    }
    if (Files.isSymbolicLink(original)) {
      return cannotRename("a symbolic link", "replace the link with the directory it points to");
    }
    if (isMountPoint()) {
      return cannotRename("a mount point", "replace the mount with a copy of its contents");
    }
    if (!Files.isWritable(parent())) {
      return Optional.of(
          "%s cannot be renamed, because the daemon may not write to its parent directory: run the daemon as root"
              .formatted(original));
    }
    return Optional.empty();
  }

  private Optional<String> cannotRename(String kind, String remedy) {
    return Optional.of(
        "%s cannot be set aside, because it is %s: while Docker is stopped, %s"
            .formatted(original, kind, remedy));
  }

  private boolean isMountPoint() {
    String escaped = original.toString().replace("\\", "\\134").replace(" ", "\\040");
    try {
      return new String(Files.readAllBytes(MOUNTS), StandardCharsets.UTF_8)
          .lines()
          .anyMatch(line -> line.split(" ", -1)[MOUNT_POINT_FIELD].equals(escaped));
    } catch (IOException notLinux) {
      return false; // the rename reports a mount point too
    }
  }

  void moveAside() throws IOException {
    Files.move(original, path(), StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.force(parent());
  }

  /** Deletes the directory if it exists, without following symbolic links. */
  void delete() throws IOException {
    if (exists()) {
      ForeignTree.delete(path());
      DurableFiles.force(parent());
    }
  }

  private Path parent() {
    return original.resolveSibling(".");
  }
}
