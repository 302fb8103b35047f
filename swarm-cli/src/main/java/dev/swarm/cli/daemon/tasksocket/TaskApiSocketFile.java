package dev.swarm.cli.daemon.tasksocket;

import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.worker.os.PrivateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The daemon's API socket that is mounted into tasks in place of the Docker socket. Its directory
 * is private to the daemon, so other users reach it only through a mount.
 *
 * @param path where the daemon listens
 * @param engine the container engine's socket
 */
public record TaskApiSocketFile(Path path, Path engine) {
  private static final Path RUN = Path.of("/run");
  private static final Path VAR_RUN = Path.of("/var/run");
  private static final Path DOCKER_SOCKET = RUN.resolve("docker.sock");
  private static final String PERMISSIONS = "unix:uid,gid,mode";

  /**
   * Returns the API socket that the daemon with this data directory offers to tasks. Its path,
   * under {@code /run}, is stable across restarts.
   */
  public static TaskApiSocketFile of(Path dataDir, Path engine) {
    int daemon = dataDir.toAbsolutePath().normalize().hashCode();
    return new TaskApiSocketFile(
        RUN.resolve("swarm-api-" + Integer.toHexString(daemon), "docker.sock"), engine);
  }

  /**
   * Whether this process is root and can write to {@code /run}, as it must to create an API socket
   * for tasks and mount it in running containers.
   */
  public static boolean isSupported() {
    try {
      return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)
          && Files.isWritable(RUN);
    } catch (IOException | UnsupportedOperationException notLinux) {
      return false;
    }
  }

  /** Returns whether {@code source} is the configured or the default Docker socket path. */
  boolean replaces(String source) {
    return isPath(source, DOCKER_SOCKET) || isPath(source, engine);
  }

  /**
   * Whether a mount's {@code source} is the path of {@code socket}. Avoids file system access,
   * which could block on a network mount.
   */
  static boolean isPath(String source, Path socket) {
    try {
      return canonical(Path.of(source)).equals(canonical(socket.toAbsolutePath()));
    } catch (InvalidPathException e) {
      return false;
    }
  }

  private static Path canonical(Path path) {
    Path normal = path.normalize();
    return normal.startsWith(VAR_RUN) ? RUN.resolve(VAR_RUN.relativize(normal)) : normal;
  }

  /** Returns the counterpart of this socket for tasks with the label {@link ReadOnlySocket}. */
  public TaskApiSocketFile readOnly() {
    return new TaskApiSocketFile(Path.of(directory() + "-ro").resolve(path.getFileName()), engine);
  }

  /**
   * Creates the directories of this socket and its read-only counterpart, and deletes a previous
   * daemon's socket files, so that they exist only while this daemon listens.
   */
  public void prepare() throws IOException {
    for (TaskApiSocketFile socket : List.of(this, readOnly())) {
      PrivateDirectory.make(socket.directory());
      Files.deleteIfExists(socket.path);
    }
  }

  public void delete() throws IOException {
    for (TaskApiSocketFile socket : List.of(this, readOnly())) {
      Files.deleteIfExists(socket.path);
      Files.deleteIfExists(socket.directory());
    }
  }

  /**
   * Gives the API socket for tasks the owner, group and mode of the container engine's socket.
   *
   * @throws IOException if either socket is missing
   */
  void copyPermissions() throws IOException {
    Map<String, Object> wanted = Files.readAttributes(engine, PERMISSIONS);
    if (!wanted.equals(Files.readAttributes(path, PERMISSIONS))) {
      for (String name : List.of("uid", "gid", "mode")) {
        Files.setAttribute(path, "unix:" + name, wanted.get(name));
      }
    }
  }

  private Path directory() {
    return path.resolveSibling("");
  }
}
