package dev.swarm.compose.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.core.Sha256;
import dev.swarm.host.tar.LocalTree;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;

/** Identifies a working copy of a project, without writing to it. */
public final class Checkout {
  private Checkout() {}

  /**
   * Returns the ID of the checkout that has a source. A copy has another ID, and so has a new clone
   * at the same path. A source outside the project's directory is a checkout of its own.
   */
  public static long id(Path project, Path source) throws IOException {
    Path root = project.toRealPath();
    Path real = Files.exists(source) ? source.toRealPath() : root;
    boolean outside = !real.startsWith(root) && !root.startsWith(real);
    if (outside) {
      // Identifies the source's parent, because a build may delete and recreate the source.
      root = Objects.requireNonNullElse(real.getParent(), real);
    }
    BasicFileAttributes attributes = Files.readAttributes(root, BasicFileAttributes.class);
    // The inode number alone is not enough, because file systems immediately reuse that of a
    // deleted directory.
    String identity =
        String.join(
            "\n",
            LocalTree.isUnix(root) ? "" + Files.getAttribute(root, "unix:ino") : root.toString(),
            hasCreationTimes(root) ? attributes.creationTime().toString() : hostName() + root,
            cloneTime(outside ? real : root));
    return ByteBuffer.wrap(Sha256.start().digest(identity.getBytes(UTF_8))).getLong();
  }

  /**
   * Whether the directory's file system records creation times. If it does not, Java reports the
   * modification time or zero instead.
   */
  private static boolean hasCreationTimes(Path directory) throws IOException {
    for (Path at = directory; at != null && device(at) == device(directory); at = at.getParent()) {
      BasicFileAttributes times = Files.readAttributes(at, BasicFileAttributes.class);
      if (!times.creationTime().equals(times.lastModifiedTime())) {
        return times.creationTime().toMillis() > 0;
      }
    }
    return false;
  }

  private static long device(Path path) throws IOException {
    return LocalTree.isUnix(path) ? (long) Files.getAttribute(path, "unix:dev") : 0;
  }

  /**
   * Returns when the enclosing git checkout was created, or an empty string if there is none. Git
   * writes {@code .git/description} only when it creates a repository, and a file {@code .git} only
   * when it creates a linked working tree or a submodule.
   */
  private static String cloneTime(Path directory) throws IOException {
    for (Path at = directory; at != null; at = at.getParent()) {
      for (Path file : List.of(at.resolve(".git"), at.resolve(".git/description"))) {
        if (Files.isRegularFile(file)) {
          return Files.getLastModifiedTime(file).toString();
        }
      }
    }
    return "";
  }

  public static String hostName() {
    try {
      Path linux = Path.of("/proc/sys/kernel/hostname"); // InetAddress would wait for DNS
      return Files.exists(linux)
          ? Files.readString(linux).strip()
          : InetAddress.getLocalHost().getHostName();
    } catch (IOException e) {
      return "an unnamed machine";
    }
  }
}
