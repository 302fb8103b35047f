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

  /** Follows links, as the engine does for a bind mount. The path need not exist. */
  static Path resolve(VolumeStore engine, String name) throws IOException {
    if (!engine.sharesHostPaths()) {
      throw new IOException("the daemon does not see the host paths of its engine");
    }
    Path real = withoutLinks(Path.of(name));
    if (!HostData.isData(new HostPathMount(real.toString(), true, false))) {
      throw new IOException("host path %s leads to the system's files".formatted(name));
    }
    // A copy would silently omit that file system's files.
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

  /** Also follows a link whose target is lost, so that a restore brings that target back. */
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

  /** A Btrfs subvolume counts too, because no rename crosses its border. */
  static boolean isMountPoint(Path path) throws IOException {
    return MountPoints.all().anyMatch(path::equals)
        || (Files.isDirectory(path)
            && !Files.getAttribute(path, "unix:dev")
                .equals(Files.getAttribute(NodeVolumes.parent(path), "unix:dev")));
  }
}
