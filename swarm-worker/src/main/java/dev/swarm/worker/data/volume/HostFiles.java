package dev.swarm.worker.data.volume;

import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.support.MountPoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Checks a host path before a backup reads it or a restore replaces it. All methods block. */
final class HostFiles {
  /** The name of a single file in a snapshot's data. */
  static final String FILE = "file";

  private HostFiles() {}

  /**
   * Returns the path without symbolic links, as the engine resolves it for a bind mount, or throws
   * if it cannot be saved or restored. The path need not exist.
   */
  static Path resolve(VolumeStore engine, String name) throws IOException {
    if (!engine.sharesHostPaths()) {
      throw new IOException("the daemon does not see the host paths of its engine");
    }
    Path real = withoutLinks(Path.of(name));
    if (!HostData.isData(new HostPathMount(real.toString(), true, false))) {
      throw new IOException("host path %s leads to the system's files".formatted(name));
    }
    // A copy does not enter other file systems, so it would silently omit an inner mount's files.
    Optional<Path> inner =
        MountPoints.all()
            .filter(mount -> mount.startsWith(real) && !mount.equals(real))
            .findFirst();
    if (inner.isPresent()) {
      throw new IOException(
          "host path %s contains the mount point %s; let the service mount its directories separately"
              .formatted(name, inner.get()));
    }
    return real;
  }

  /**
   * Resolves all symbolic links, even one whose target does not exist. A restore then recreates
   * that target, and keeps the link.
   */
  static Path withoutLinks(Path path) throws IOException {
    try {
      return path.toRealPath();
    } catch (NoSuchFileException e) {
      Path parent = withoutLinks(NodeVolumes.parent(path));
      return Files.isSymbolicLink(path)
          ? withoutLinks(parent.resolve(Files.readSymbolicLink(path)))
          : parent.resolve(path.getFileName()).normalize();
    }
  }

  /**
   * Whether a rename cannot cross the path's boundary: the path is a mount point, or a Btrfs
   * subvolume.
   */
  static boolean isMountPoint(Path path) throws IOException {
    return MountPoints.all().anyMatch(path::equals)
        || (Files.isDirectory(path)
            && !Files.getAttribute(path, "unix:dev")
                .equals(Files.getAttribute(NodeVolumes.parent(path), "unix:dev")));
  }
}
