package dev.swarm.worker.data.volume;

import dev.swarm.v1.PathFileSystem;
import dev.swarm.worker.engine.support.MountPoints;
import dev.swarm.worker.engine.support.MountPoints.MountedFileSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies the file system that has a path now. Blocks.
 *
 * @param table a file in the format of {@code /proc/self/mountinfo}
 * @param uuidLinks a directory with a link to each device, named after its file system's UUID
 */
record HostMounts(Path table, Path uuidLinks) {
  static final HostMounts OF_HOST =
      new HostMounts(Path.of("/proc/self/mountinfo"), Path.of("/dev/disk/by-uuid"));

  /**
   * The mount point that is reported for a path whose file system cannot be absent, or holds no
   * lasting data.
   */
  static final String ROOT = "/";

  private static final Logger LOG = LoggerFactory.getLogger(HostMounts.class);

  /**
   * The file systems that keep no data across a boot. autofs is among them, because it is the
   * topmost mount if the automounter has failed to mount the real one.
   */
  private static final Set<String> WITHOUT_DATA = Set.of("tmpfs", "ramfs", "devtmpfs", "autofs");

  /** Follows the path's links, and makes an automounter mount its file system. */
  static Path open(String name) {
    Path path = Path.of(name);
    try {
      path = HostFiles.withoutLinks(path);
      // Only a lookup inside a mount point triggers its mount.
      var _ = Files.exists(path.resolve("."));
    } catch (IOException e) {
      LOG.debug("cannot open host path {}", name, e);
    }
    return path;
  }

  /** Returns the mount point and the UUID for a result of {@link #open}. */
  PathFileSystem identify(Path path) throws IOException {
    Map<String, MountedFileSystem> mounts =
        MountPoints.topmost(new String(Files.readAllBytes(table), StandardCharsets.UTF_8));
    MountedFileSystem found = null;
    String point = ROOT;
    for (Path above = path; above != null; above = above.getParent()) {
      MountedFileSystem mount = mounts.get(above.toString());
      // Prefers the outermost mount point of the same device, because a bind mount within one file
      // system is not a disk that could be absent.
      if (mount != null && (found == null || found.device().equals(mount.device()))) {
        found = mount;
        point = above.toString();
      }
    }
    return found == null || point.equals(ROOT) || WITHOUT_DATA.contains(found.type())
        ? PathFileSystem.newBuilder().setMountPoint(ROOT).build()
        : PathFileSystem.newBuilder().setMountPoint(point).setUuid(uuid(found.source())).build();
  }

  /** Returns the empty string for a source that is no device, and on a host without udev. */
  private String uuid(String source) {
    if (!source.startsWith("/") || source.startsWith("//")) {
      return "";
    }
    try (DirectoryStream<Path> links = Files.newDirectoryStream(uuidLinks)) {
      for (Path link : links) {
        if (Files.exists(link) && Files.isSameFile(link, Path.of(source))) {
          return String.valueOf(link.getFileName());
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("cannot find the UUID of {}", source, e);
    }
    return "";
  }
}
